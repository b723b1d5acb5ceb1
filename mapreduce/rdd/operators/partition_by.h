// Puts each key into a known partition, so that later joins and aggregations need no shuffle.
#pragma once

#include <stdexcept>

#include "mapreduce/rdd/rdd.h"

namespace tusk {
namespace rdd {

template <class K, class F, class... S>
struct OwnPartitionFunction final : PartitionFunction {
  static constexpr const char* kKind = "function";
  static std::unique_ptr<Operator> Decode(Reader& in) {
    return MakeOperator<OwnPartitionFunction>(in);
  }
  explicit OwnPartitionFunction(Reader& in) { Codec<std::tuple<S...>>::Decode(in, function.bound); }

  int64_t Partition(std::string_view bytes, int partitions) override {
    K key{};
    if (!DecodeKey(bytes, &key)) throw std::runtime_error("the key does not decode");
    return static_cast<int64_t>(function(key, partitions));
  }

  Function<F, S...> function;
};

}  // namespace rdd

// A partitioner of one's own: f(const K& key, int partitions) returns 0 to partitions - 1, and the
// same for the same key every time. Two are alike if function, bound values and number are.
template <class K, class... S, class F>
Partitioning CustomPartitioning(int partitions, Bound<S...> bound, F) {
  TUSK_CHECK_FUNCTION(F, "CustomPartitioning");
  if constexpr (CaptureFree<F>) {
    using Op = rdd::OwnPartitionFunction<Owned<K>, F, S...>;
    return {partitions,
            rdd::MakePartitioner(rdd::SpecOf<Op>(Encoded(bound.values)), &typeid(Owned<K>))};
  }
  return {};
}
template <class K, class F>
Partitioning CustomPartitioning(int partitions, F f) {
  return CustomPartitioning<K>(partitions, Bound<>{}, f);
}

// A plain number means the hash of the key. Within a partition the pairs keep their order.
template <class K, class V>
auto PartitionBy(const Rdd<std::pair<K, V>>& pairs, const Partitioning& to,
                 Where where = Where::current()) {
  return rdd::MeetByKey<V>("PartitionBy", rdd::KeyedStep::kAsTheyCome,
                           to.partitioner != nullptr ? to : HashPartitioning(to.partitions), where,
                           pairs);
}

}  // namespace tusk
