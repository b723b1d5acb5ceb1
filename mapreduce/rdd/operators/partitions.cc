#include "mapreduce/rdd/operators/partitions.h"

#include "common/base/random.h"
#include "mapreduce/rdd/encoded_op.h"
#include "mapreduce/rdd/spilling.h"

namespace tusk::rdd {
namespace {

using mapreduce::LineageNode;
using mapreduce::NarrowDependency;
using mapreduce::OpSpec;
using Mapping = NarrowDependency::Mapping;

// Lets its inputs push straight to the next operator.
struct ConcatenateOp final : TaskOperator {
  static constexpr const char* kKind = "Concatenate";
  using In = void;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader&) { return MakeOperator<ConcatenateOp>(); }

  Status RunTask(TaskContext&, Inputs& inputs) override {
    for (int i = 0; i < inputs.count(); ++i) RETURN_IF_ERROR(inputs.Produce(i, next()));
    return Status::Ok();
  }
};

// Tasks begin at different partitions, so that many small ones do not all fill the first few.
struct RoundRobinFunction final : PartitionFunction {
  static constexpr const char* kKind = "round robin";
  static std::unique_ptr<Operator> Decode(Reader&) { return MakeOperator<RoundRobinFunction>(); }

  int64_t Partition(std::string_view, int partitions) override {
    if (turn < 0) turn = Random(CurrentTask()->attempt().partition).Below(partitions);
    return turn++ % partitions;
  }

  int64_t turn = -1;
};

struct GlomOp final : EncodedOpOf<GlomOp> {
  static constexpr const char* kKind = "Glom";
  using EncodedOpOf::EncodedOpOf;

  Status Compute(TaskContext& task, Inputs& inputs) override {
    EncodedVector all(&task);
    RETURN_IF_ERROR(ForEach(inputs, 0, [&](std::string_view, std::string_view value) {
      if (all.Add(value)) return Status::Ok();
      return ResourceExhaustedError(Place() +
                                    "it does not fit into the runner's memory; use more "
                                    "partitions, or raise tusk.runner.memory-mb");
    }));
    std::string record;
    all.MoveTo(&record);
    return out().Add("", record);
  }
};

// Holds the second input, and pairs records of the first with its records.
template <class Op>
struct PairingOp : EncodedOpOf<Op> {
  using EncodedOpOf<Op>::EncodedOpOf;

  Status HoldSecond(Inputs& inputs) {
    held.emplace(this->task_);
    RETURN_IF_ERROR(this->ForEach(
        inputs, 1, [&](std::string_view, std::string_view value) { return held->Add(value); }));
    return held->Rewind();
  }
  Status PairWithNext(std::string_view first) {
    std::string_view second;
    RETURN_IF_ERROR(held->Next(&second));
    return this->out().Add("", pair.assign(first).append(second));
  }

  std::optional<HeldValues> held;
  std::string pair;
};

struct ZipOp final : PairingOp<ZipOp> {
  static constexpr const char* kKind = "Zip";
  using PairingOp::PairingOp;

  Status Compute(TaskContext&, Inputs& inputs) override {
    RETURN_IF_ERROR(HoldSecond(inputs));
    int64_t left = held->size();
    RETURN_IF_ERROR(ForEach(inputs, 0, [&](std::string_view, std::string_view value) {
      return left-- > 0 ? PairWithNext(value) : Unequal();
    }));
    return left == 0 ? Status::Ok() : Unequal();
  }
  Status Unequal() const {
    return InvalidArgumentError(Place() +
                                "Can only zip RDDs with same number of elements in each partition");
  }
};

struct CartesianOp final : PairingOp<CartesianOp> {
  static constexpr const char* kKind = "Cartesian";
  using PairingOp::PairingOp;

  Status Compute(TaskContext& task, Inputs& inputs) override {
    RETURN_IF_ERROR(HoldSecond(inputs));
    return ForEach(inputs, 0, [&](std::string_view, std::string_view value) -> Status {
      RETURN_IF_ERROR(task.Check());
      for (int64_t i = 0; i < held->size(); ++i) RETURN_IF_ERROR(PairWithNext(value));
      return held->Rewind();
    });
  }
};

}  // namespace

NodeHandle AddUnion(const std::vector<NodeHandle>& parents, const Where& where) {
  if (parents.empty()) return Failed(Refused("Union", where, "give it at least one collection"));
  const NodeHandle& first = parents[0];
  const bool alike = std::ranges::all_of(parents, [&](const NodeHandle& parent) {
    return parent.IsPartitioned({first.partitions, first.partitioner});
  });
  LineageNode node{.op = SpecOf<ConcatenateOp>(), .name = "Union"};
  int saved_shuffles = 0;
  for (const NodeHandle& parent : parents) {
    if (!parent.error.ok()) return parent;
    const int begin = alike ? 0 : node.partitions;
    node.parents.emplace_back(NarrowDependency{.parent = parent.id,
                                               .mapping = Mapping::kRange,
                                               .child_begin = begin,
                                               .count = parent.partitions,
                                               .partitioned_alike = alike});
    node.partitions = begin + parent.partitions;
    const Status fits = CheckPartitions(std::max(1, node.partitions));
    if (!fits.ok()) return Failed(AtPlace(fits, "Union", where));
    saved_shuffles += parent.saved_shuffles;
  }
  NodeHandle added =
      AddNode(*first.engine, std::move(node), where, alike ? first.partitioner : nullptr);
  added.saved_shuffles = saved_shuffles;
  return added;
}

NodeHandle AddCoalesced(const NodeHandle& parent, int partitions, const Where& where) {
  if (partitions <= 0) return Failed(AtPlace(CheckPartitions(partitions), "Coalesce", where));
  if (!parent.error.ok() || partitions >= parent.partitions) return parent;
  NarrowDependency groups{.parent = parent.id, .mapping = Mapping::kGroups};
  groups.groups.resize(partitions);
  for (int p = 0; p < parent.partitions; ++p) {
    groups.groups[int64_t{p} * partitions / parent.partitions].push_back(p);
  }
  LineageNode node{.op = SpecOf<ConcatenateOp>(), .partitions = partitions, .name = "Coalesce"};
  node.parents.emplace_back(std::move(groups));
  return AddNode(*parent.engine, std::move(node), where);
}

NodeHandle AddRepartitioned(const EncodedInput& input, const OpSpec& decoder, int partitions,
                            const Where& where) {
  if (partitions <= 0) return Failed(AtPlace(CheckPartitions(partitions), "Repartition", where));
  const Partitioning to(partitions, MakePartitioner(SpecOf<RoundRobinFunction>(), nullptr));
  return AddKeyed({"Repartition", KeyedStep::kAsTheyCome, decoder, to}, {input}, where);
}

NodeHandle AddGlom(const EncodedInput& input, const OpSpec& decoder, const Where& where) {
  return AddEncoded({.op = SpecOf<GlomOp>()}, {input}, decoder, where);
}

NodeHandle AddZip(const EncodedInput& a, const EncodedInput& b, const OpSpec& decoder,
                  const Where& where) {
  if (a.node.error.ok() && b.node.error.ok() && a.node.partitions != b.node.partitions) {
    return Failed(Refused("Zip", where,
                          "Can't zip RDDs with unequal numbers of partitions: List(" +
                              std::to_string(a.node.partitions) + ", " +
                              std::to_string(b.node.partitions) + ")"));
  }
  return AddEncoded({.op = SpecOf<ZipOp>()}, {a, b}, decoder, where);
}

NodeHandle AddCartesian(const EncodedInput& a, const EncodedInput& b, const OpSpec& decoder,
                        const Where& where) {
  // The stage's plan lists both parents of every partition, and goes to each runner.
  constexpr int64_t kMostPartitions = 1 << 18;
  const int64_t partitions = int64_t{a.node.partitions} * b.node.partitions;
  if (partitions > kMostPartitions) {
    return Failed(Refused(
        "Cartesian", where,
        "it would have " + std::to_string(partitions) + " partitions; Coalesce its inputs first"));
  }
  NarrowDependency rows{.parent = a.node.id, .mapping = Mapping::kGroups};
  NarrowDependency columns{.parent = b.node.id, .mapping = Mapping::kGroups};
  for (int p = 0; p < partitions; ++p) {
    rows.groups.push_back({p / b.node.partitions});
    columns.groups.push_back({p % b.node.partitions});
  }
  LineageNode node{.op = SpecOf<CartesianOp>(), .partitions = static_cast<int>(partitions)};
  node.parents.emplace_back(std::move(rows));
  node.parents.emplace_back(std::move(columns));
  return AddEncoded(std::move(node), {a, b}, decoder, where);
}

StatusOr<std::vector<int64_t>> FirstIndices(const char* name, const NodeHandle& node,
                                            const mapreduce::OpDescriptor* count_op,
                                            const Where& where) {
  ASSIGN_OR_RETURN(const mapreduce::JobResult job, RunAction(node, count_op, {}, name, where));
  std::vector<int64_t> firsts{0};
  for (const std::string& result : job.results) {
    int64_t count = 0;
    if (!DecodeWhole(result, &count)) return BadRecordBytes();
    firsts.push_back(firsts.back() + count);
  }
  return firsts;
}

}  // namespace tusk::rdd
