#include "mapreduce/api/job.h"

#include <xxhash.h>

#include <cerrno>
#include <cmath>

#include "common/base/text.h"
#include "common/config/old_job_names.h"
#include "mapreduce/api/cache_files.h"
#include "mapreduce/api/job_lineage.h"

namespace tusk {
namespace mapreduce {

uint64_t HashBytes(std::string_view bytes) {
  return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace mapreduce

namespace {

constexpr int kMostReducers = 100'000;

// A total order takes so many keys for each reducer from so many splits, within these bounds.
constexpr size_t kSampleKeysPerReducer = 1000;
constexpr size_t kMostSampleKeys = 500'000;
constexpr size_t kSampleSplitsPerReducer = 2;
constexpr size_t kFewestSampleSplits = 10;

// The engine reads these when the program starts.
constexpr std::string_view kKeysOfProgram[] = {
    "mapreduce.task.timeout", "mapreduce.map.maxattempts", "mapreduce.reduce.maxattempts",
    "mapreduce.map.speculative", "mapreduce.reduce.speculative"};

// Returns the tasks that read `count` evenly spaced bytes of the input, so no large split is missed.
// For each, `weights` gets for how many of its size it stands.
std::vector<mapreduce::MapTask> ChooseByBytes(const std::vector<mapreduce::MapTask>& tasks,
                                              size_t count, Writer* weights) {
  const auto bytes = [](const auto& task) {
    return std::max(1.0, static_cast<double>(task.split.length));
  };
  double total = 0;
  for (const auto& task : tasks) total += bytes(task);
  const double step = count == tasks.size() ? 1 : total / static_cast<double>(count);
  std::vector<mapreduce::MapTask> chosen;
  double since_last = step / 2;
  for (const auto& task : tasks) {
    since_last += bytes(task);
    if (since_last < step) continue;
    since_last = std::fmod(since_last, step);
    chosen.push_back(task);
    weights->Raw(std::max(1.0, step / bytes(task)));
  }
  return chosen;
}

}  // namespace

void Job::Set(std::string key, std::string value) {
  // The old name stays too, for a program that asks for it.
  if (const auto current = CurrentJobKeyName(key); current != key) Set(std::string(current), value);
  if (std::ranges::count(kKeysOfProgram, key) > 0 && engine_->Option(key) != value) {
    engine_->Print("warning: " + key +
                   " holds for a whole program, so Job::Set cannot change it: " +
                   "use tusk job run -D " + key + "=" + value + "\n");
  }
  options_.Set(std::move(key), std::move(value));
}

void Job::AddInputOf(Splitter splitter, const mapreduce::OpDescriptor* map, std::string path) {
  auto input = std::ranges::find(inputs_, map, &Source::map);
  if (input == inputs_.end()) input = inputs_.insert(input, {splitter, map, {}});
  input->paths.push_back(std::move(path));
}

std::optional<std::string> Job::Option(std::string_view key) const {
  auto value = options_.Get(key);
  return value.has_value() ? value : engine_->Option(key);
}

StatusOr<int> Job::Reducers() const {
  if (parts_.shuffle == nullptr) return 0;
  int count = reducers_;
  if (count < 0) {
    const std::string text = Option("mapreduce.job.reduces").value_or("1");
    if (!ParseInto(text, &count) || count < 0) {
      return InvalidArgumentError("mapreduce.job.reduces=" + text +
                                  " is not a valid number of reducers");
    }
  }
  if (count > kMostReducers) {
    return InvalidArgumentError(std::to_string(count) + " reducers are too many: use at most " +
                                std::to_string(kMostReducers) +
                                " (SetReducers, mapreduce.job.reduces)");
  }
  if (count > 1 && parts_.splits_groups) {
    return InvalidArgumentError(
        "HashPartitioner would spread each group of the job's GroupingComparator over " +
        std::to_string(count) + " reducers: leave out the job's Partitioner, or use one reducer");
  }
  if (count == 0 && parts_.map_output == nullptr) {
    return InvalidArgumentError(
        "0 reducers: the mappers' output would be the job's, but its Output cannot write their "
        "pairs; use at least 1 (SetReducers, mapreduce.job.reduces)");
  }
  return count;
}

StatusOr<std::vector<mapreduce::MapTask>> Job::MapTasks() const {
  const mapreduce::JobOptions settings =
      options_.Over([this](std::string_view key) { return engine_->Option(key); });
  std::vector<mapreduce::MapTask> tasks;
  for (const Source& input : inputs_) {
    if (*input.map->out != *parts_.map->out) {
      return InvalidArgumentError("Type mismatch in key or value from map: the Mapper of " +
                                  input.paths.front() +
                                  " must emit the same types as the job's Mapper");
    }
    ASSIGN_OR_RETURN(auto splits, input.splitter(*engine_->file_system(), settings, input.paths));
    for (auto& split : splits) tasks.push_back({input.map, std::move(split)});
  }
  return tasks;
}

Status Job::SampleRanges(const std::vector<mapreduce::MapTask>& tasks, size_t ranges,
                         mapreduce::JobOptions* options) const {
  namespace option = mapreduce::total_order_option;
  // An output that is in the way shall be reported before the work, not after it.
  RETURN_IF_ERROR(engine_->OutputIsDone({output_}).status());
  const size_t splits =
      std::min(tasks.size(), std::max(kFewestSampleSplits, kSampleSplitsPerReducer * ranges));
  Writer weights;
  std::vector<mapreduce::MapTask> chosen = ChooseByBytes(tasks, splits, &weights);
  options->Set(option::kSplitWeights, weights.Take());
  const size_t keys = std::min(kMostSampleKeys, kSampleKeysPerReducer * ranges);
  options->Set(option::kKeysPerSplit, std::to_string(keys / chosen.size()));
  options->Set(option::kRanges, std::to_string(ranges));
  mapreduce::JobLineage lineage(engine_.get(), name_ + " (sample)", *options);
  RETURN_IF_ERROR(lineage.AddMaps(std::move(chosen)));
  RETURN_IF_ERROR(lineage.AddReduce(parts_.sample, parts_.range_ends, 1));
  ASSIGN_OR_RETURN(mapreduce::JobResult result, lineage.Run());
  options->Set(option::kRangeEnds, std::move(result.results.at(0)));
  return Status::Ok();
}

StatusOr<mapreduce::JobResult> Job::Run() {
  if (inputs_.empty()) return InvalidArgumentError("No input paths specified in job");
  if (output_.empty()) return InvalidArgumentError("Output directory not set.");
  ASSIGN_OR_RETURN(const int reducers, Reducers());
  ASSIGN_OR_RETURN(std::vector<mapreduce::MapTask> tasks, MapTasks());
  mapreduce::JobOptions options = options_;
  if (reducers == 0) options.Set(mapreduce::kMapOnly, "true");
  RETURN_IF_ERROR(mapreduce::DescribeCacheFiles(*engine_->file_system(), cache_files_, &options));
  if (parts_.sample != nullptr && reducers > 1 && !tasks.empty()) {
    RETURN_IF_ERROR(SampleRanges(tasks, static_cast<size_t>(reducers), &options));
  }
  mapreduce::JobLineage lineage(engine_.get(), name_, options);
  RETURN_IF_ERROR(lineage.AddMaps(std::move(tasks), reducers > 0 ? parts_.shuffle : nullptr));
  if (reducers > 0) RETURN_IF_ERROR(lineage.AddReduce(parts_.shuffle, parts_.reduce, reducers));
  const bool reducer_left_out = reducers == 0 && parts_.shuffle != nullptr;
  return lineage.Run(reducer_left_out ? parts_.map_output : parts_.output,
                     mapreduce::OutputSpec{output_});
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
