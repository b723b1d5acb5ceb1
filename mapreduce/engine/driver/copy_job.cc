#include "mapreduce/engine/driver/copy_job.h"

#include <algorithm>

#include "mapreduce/engine/plan/cached_chunks.h"

namespace tusk::mapreduce {
namespace {

// Says what one copy is. It is the split of its map task, and the key of each of its chunks. A
// record without a key follows the last chunk, with the label as its value.
struct Label {
  int32_t node = 0;
  int32_t partition = 0;
  int32_t reader = 0;  // This is the partition of the shuffle that the copy goes to.
  int16_t memory = 0;
  int16_t disk = 0;
};

StatusOr<Label> ReadLabel(std::string_view bytes) {
  Label label;
  if (!Reader(bytes).Raw(&label)) return DataLossError("a copy of a cached partition has no label");
  return label;
}

Status ForEachChunk(const CachedHit& hit, const std::function<Status(std::string_view)>& each) {
  if (hit.memory != nullptr) return hit.memory->Encode(each);
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<std::string> chunk, hit.disk->Next());
    if (!chunk.has_value()) return Status::Ok();
    RETURN_IF_ERROR(each(*chunk));
  }
}

Status Send(TaskContext& task, Inputs& inputs) {
  const std::string_view split = inputs.split();
  ASSIGN_OR_RETURN(const Label label, ReadLabel(split));
  ASSIGN_OR_RETURN(const auto sink, task.OpenShuffleSink({}));
  if (const auto hit = task.blocks().Find(LineageId(label.node), label.partition)) {
    RETURN_IF_ERROR(ForEachChunk(*hit, [&](std::string_view chunk) -> Status {
      RETURN_IF_ERROR(task.Check());
      return sink->Add(label.reader, split, chunk);
    }));
    RETURN_IF_ERROR(sink->Add(label.reader, "", split));
  }
  ASSIGN_OR_RETURN(MapOutput output, sink->Finish());
  task.SetMapOutput(std::move(output));
  return Status::Ok();
}

// The shuffle has no order, so the copies arrive one after the other.
Status Receive(TaskContext& task, Inputs& inputs) {
  ASSIGN_OR_RETURN(const auto source, inputs.OpenShuffle(0, {}));
  std::optional<CacheWriter> writer;
  for (std::string_view key, value;;) {
    RETURN_IF_ERROR(task.Check());
    ASSIGN_OR_RETURN(const bool more, source->Next(&key, &value));
    if (!more) return Status::Ok();
    if (!writer.has_value()) {
      ASSIGN_OR_RETURN(const Label label, ReadLabel(key.empty() ? value : key));
      writer.emplace(&task, LineageId(label.node), label.partition,
                     StorageLevel{.memory = label.memory != 0, .disk = label.disk != 0});
    }
    if (key.empty()) {
      RETURN_IF_ERROR(writer->Finish().status());
      writer.reset();
    } else {
      RETURN_IF_ERROR(writer->Add(std::string(value)).status());
    }
  }
}

// It is both the only node of its stage and the sink, which does the work.
template <Status (*kWork)(TaskContext&, Inputs&)>
struct CopyOp final : Operator {
  static constexpr const char* kKind = "Replicate";
  using In = void;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader&) { return std::make_unique<CopyOp>(); }

  Status Run(TaskContext& task, Inputs& inputs) override {
    return kWork(task, *inputs.Of(inputs.node(), inputs.partition()));
  }
};

}  // namespace

StatusOr<JobRequest> CopyJob(Engine& engine, const std::vector<PartitionCopy>& copies) {
  LineageNode senders{.op = {DescriptorOf<CopyOp<Send>>()}, .name = "Send replicas"};
  LineageNode readers{.op = {DescriptorOf<CopyOp<Receive>>()}, .name = "Keep replicas"};
  for (const PartitionCopy& copy : copies) {
    const auto reader = std::ranges::find(readers.runners, copy.to) - readers.runners.begin();
    if (reader == std::ssize(readers.runners)) readers.runners.push_back(copy.to);
    Writer split;
    split.Raw(Label{copy.partition.node.value(), copy.partition.partition,
                    static_cast<int32_t>(reader), copy.level.memory, copy.level.disk});
    senders.inputs.push_back({split.Take()});
    senders.runners.push_back(copy.from);
  }
  senders.partitions = static_cast<int>(senders.runners.size());
  readers.partitions = static_cast<int>(readers.runners.size());
  ASSIGN_OR_RETURN(const LineageId sent, engine.AddNode(senders));
  readers.parents = {ShuffleDependency{engine.NewShuffle(), sent, readers.partitions,
                                       ShuffleOrder::kNone, senders.op}};
  ASSIGN_OR_RETURN(const LineageId kept, engine.AddNode(readers));
  return JobRequest{.name = "Replicate cached partitions", .node = kept, .sink = readers.op};
}

}  // namespace tusk::mapreduce
