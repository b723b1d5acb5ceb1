// Operators on collections of pairs that look at one pair at a time.
#pragma once

#include "mapreduce/rdd/rdd.h"

namespace tusk {
namespace rdd {

// Map, for an operator of another name whose function is the type F.
template <class F, class T, class... S>
auto MapBy(const Rdd<T>& records, const NarrowOptions& options, const Where& where,
           const std::tuple<S...>& bound = {}) {
  using U = ResultOf<F, const T&, S...>;
  return Rdd<U>(AddNarrow(records.node(), mapreduce::DescriptorOf<MapOp<F, T, U, S...>>(),
                          BoundFunction(bound, where), where, options));
}

template <size_t kIndex>
struct PartOfPair {
  const auto& operator()(const auto& pair) const { return std::get<kIndex>(pair); }
};

}  // namespace rdd

template <class K, class V>
Rdd<K> Keys(const Rdd<std::pair<K, V>>& pairs, Where where = Where::current()) {
  return rdd::MapBy<rdd::PartOfPair<0>>(pairs, {"Keys"}, where);
}

template <class K, class V>
Rdd<V> Values(const Rdd<std::pair<K, V>>& pairs, Where where = Where::current()) {
  return rdd::MapBy<rdd::PartOfPair<1>>(pairs, {"Values"}, where);
}

}  // namespace tusk
