#include "mapreduce/api/job.h"

#include <xxhash.h>

#include <cerrno>
#include <charconv>

namespace tusk {
namespace mapreduce {

uint64_t HashBytes(std::string_view bytes) {
  return XXH3_64bits(bytes.data(), bytes.size());
}

bool ShuffleGroups::Advance() {
  auto more = source_->Next(&next_key_, &next_value_);
  if (!more.ok()) status_ = more.status();
  has_next_ = more.ok() && *more;
  return has_next_;
}

bool ShuffleGroups::NextGroup() {
  std::string_view skipped;
  while (in_group_ && Next(&skipped)) {
  }
  if (!started_) {
    started_ = true;
    Advance();
  }
  if (!has_next_) return false;
  key_.assign(next_key_);
  in_group_ = true;
  return true;
}

bool ShuffleGroups::Next(std::string_view* value) {
  if (!in_group_) return false;
  // The record behind has_next_ is the group's next one; it is given out, the one after it is read
  // by the following call: views stay valid meanwhile.
  if (!has_next_ && !Advance()) {
    in_group_ = false;
    return false;
  }
  if (next_key_ != key_) {
    in_group_ = false;
    return false;
  }
  *value = next_value_;
  has_next_ = false;
  ++records_;
  if (context_ != nullptr) context_->Progress();
  return true;
}

}  // namespace mapreduce

std::optional<std::string> Job::Option(std::string_view key) const {
  auto value = options_.Get(key);
  return value.has_value() ? value : engine_->Option(key);
}

StatusOr<int> Job::Reducers() const {
  int count = reducers_;
  if (count < 0) {
    const std::string text = Option("mapreduce.job.reduces").value_or("1");
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), count);
    if (parsed.ec != std::errc() || parsed.ptr != text.data() + text.size() || count < 0) {
      return InvalidArgumentError("mapreduce.job.reduces=" + text + " is no number of reducers");
    }
  }
  if (count == 0 && parts_.map_output == nullptr) {
    return InvalidArgumentError(
        "0 reducers: the mappers' output would be the job's, but its Output cannot write their "
        "pairs; use at least 1 (SetReducers, mapreduce.job.reduces)");
  }
  return count;
}

StatusOr<mapreduce::LineageId> Job::AddNodes(const std::string& bound, int reducers) {
  mapreduce::LineageNode map;
  map.op = {parts_.map, bound};
  map.name = "Map " + name_;
  const mapreduce::JobOptions settings =
      options_.Over([this](std::string_view key) { return engine_->Option(key); });
  ASSIGN_OR_RETURN(map.inputs, parts_.splitter(*engine_->file_system(), settings, inputs_));
  map.partitions = static_cast<int>(map.inputs.size());
  ASSIGN_OR_RETURN(const mapreduce::LineageId map_node, engine_->AddNode(std::move(map)));
  if (reducers == 0) return map_node;

  mapreduce::ShuffleDependency shuffle;
  shuffle.id = engine_->NewShuffle();
  shuffle.parent = map_node;
  shuffle.partitions = reducers;
  shuffle.order = mapreduce::ShuffleOrder::kByKey;
  shuffle.writer = {parts_.shuffle, bound};
  mapreduce::LineageNode reduce;
  reduce.op = {parts_.reduce, bound};
  reduce.name = "Reduce " + name_;
  reduce.partitions = reducers;
  reduce.parents.emplace_back(std::move(shuffle));
  return engine_->AddNode(std::move(reduce));
}

StatusOr<mapreduce::JobResult> Job::Run() {
  if (inputs_.empty()) return InvalidArgumentError("No input paths specified in job");
  if (output_.empty()) return InvalidArgumentError("Output directory not set.");
  int reducers = 0;
  if (parts_.shuffle != nullptr) {
    ASSIGN_OR_RETURN(reducers, Reducers());
  }
  const mapreduce::OpDescriptor* output = parts_.output;
  if (reducers == 0) {
    options_.Set("tusk.job.map-only", "true");
    if (parts_.shuffle != nullptr) output = parts_.map_output;
  }
  Writer bound;
  options_.Encode(&bound);
  ASSIGN_OR_RETURN(const mapreduce::LineageId node, AddNodes(bound.str(), reducers));
  const auto held = engine_->Hold(node);  // when the job is over nobody needs its shuffle any more
  mapreduce::JobRequest request;
  request.name = name_;
  request.node = node;
  request.sink = {output, bound.str()};
  request.output = mapreduce::OutputSpec{output_};
  return engine_->Run(request);
}

Job Program::NewJobOf(std::string name, const Job::Parts& parts) {
  return Job(engine_, std::move(name), parts);
}

int Program::RunOnArguments(Job job) {
  if (args_.size() < 2) {
    return Finish(InvalidArgumentError(std::string("Usage: ") + program_invocation_short_name +
                                       " <in> [<in>...] <out>"));
  }
  for (size_t i = 0; i + 1 < args_.size(); ++i) job.AddInput(args_[i]);
  job.SetOutput(args_.back());
  return Finish(job.Run());
}

int Program::Finish(const Status& status) {
  if (status.ok()) return 0;
  engine_->Print(status.message() + "\n");
  return 1;
}

}  // namespace tusk
