#include "mapreduce/rdd/operators/actions.h"

#include "mapreduce/rdd/encoded_op.h"

namespace tusk::rdd {
namespace {

struct TakeOp final : EncodedOpOf<TakeOp> {
  static constexpr const char* kKind = "Take";
  explicit TakeOp(Reader& in) : EncodedOpOf(in) { in.Raw(&wanted); }

  Status Compute(TaskContext&, Inputs& inputs) override {
    // Only an error makes the operators before this one stop.
    const Status ended = ForEach(inputs, 0, [&](std::string_view, std::string_view value) {
      AppendLengthPrefixed(&result_, value);
      return --wanted > 0 ? Status::Ok() : CancelledError("Take has enough");
    });
    return wanted > 0 ? ended : Status::Ok();
  }

  int64_t wanted = 0;
};

struct LookupOp final : EncodedOpOf<LookupOp> {
  static constexpr const char* kKind = "Lookup";
  explicit LookupOp(Reader& in) : EncodedOpOf(in) { in.String(&wanted); }

  Status Compute(TaskContext&, Inputs& inputs) override {
    return ForEach(inputs, 0, [&](std::string_view key, std::string_view value) {
      if (key == wanted) result_.append(value);
      return Status::Ok();
    });
  }

  std::string wanted;
};

// Returns the one partition that can hold `key`, or nothing if all have to be searched.
std::vector<int> PartitionsOfKey(const NodeHandle& node, std::string_view key) {
  if (node.partitioner == nullptr) return {};
  Reader bound(node.partitioner->function.bound);
  const auto function = node.partitioner->function.descriptor->rebuild(bound);
  try {
    const int64_t p = static_cast<PartitionFunction&>(*function).Partition(key, node.partitions);
    if (p >= 0 && p < node.partitions) return {static_cast<int>(p)};
  } catch (const std::exception&) {
    // The user's function does not know this key, or needs a Broadcast, which only tasks can fetch.
  }
  return {};
}

}  // namespace

StatusOr<std::vector<std::string>> TakeValues(const char* name, const EncodedInput& input,
                                              int64_t count, const Where& where) {
  if (!input.node.error.ok()) return AtPlace(input.node.error, name, where);
  std::vector<std::string> values;
  // As in Spark, each job looks at four times as many partitions as those before it.
  for (int next = 0; next < input.node.partitions && std::ssize(values) < count;) {
    std::vector<int> partitions;
    const int end = std::clamp(5 * next, 1, input.node.partitions);
    while (next < end) partitions.push_back(next++);
    const auto take = SpecOf<TakeOp>(Encoded<int64_t>(count - std::ssize(values)));
    ASSIGN_OR_RETURN(auto more,
                     DecodeRecords<std::string>(RunEncoded(name, take, input, where, partitions)));
    for (std::string& value : more) {
      if (std::ssize(values) < count) values.push_back(std::move(value));
    }
  }
  return values;
}

StatusOr<std::vector<std::string>> ValuesOfKey(const EncodedInput& input, std::string_view key,
                                               const Where& where) {
  return RunEncoded("Lookup", SpecOf<LookupOp>(Encoded(std::string(key))), input, where,
                    PartitionsOfKey(input.node, key));
}

}  // namespace tusk::rdd
