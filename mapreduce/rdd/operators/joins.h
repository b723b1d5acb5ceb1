// Operators that bring the values of equal keys together. A side that is already partitioned as
// the result will be is not shuffled. Within a partition the result is in order of keys.
//
// Fails: a join takes keys with any number of values, but a group must fit into a runner's memory.
#pragma once

#include "mapreduce/rdd/rdd.h"

namespace tusk {

// Gives pair<K, vector<V>>, with the values in the order that they have in `pairs`.
template <class K, class V>
auto GroupByKey(const Rdd<std::pair<K, V>>& pairs, const Partitioning& to = {},
                Where where = Where::current()) {
  return rdd::MeetByKey<std::vector<Owned<V>>>("GroupByKey", rdd::KeyedStep::kGroup, to, where,
                                               pairs);
}

// Gives pair<K, pair<vector<V>, vector<W>>> for each key of either side.
template <class K, class V, class K2, class W>
auto CoGroup(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
             const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<std::pair<std::vector<Owned<V>>, std::vector<Owned<W>>>>(
      "CoGroup", rdd::KeyedStep::kGroup, to, where, left, right);
}

// Gives pair<K, tuple<vector<V>, vector<W>, vector<X>>>.
template <class K, class V, class K2, class W, class K3, class X>
auto CoGroup(const Rdd<std::pair<K, V>>& a, const Rdd<std::pair<K2, W>>& b,
             const Rdd<std::pair<K3, X>>& c, const Partitioning& to = {},
             Where where = Where::current()) {
  using Groups = std::tuple<std::vector<Owned<V>>, std::vector<Owned<W>>, std::vector<Owned<X>>>;
  return rdd::MeetByKey<Groups>("CoGroup", rdd::KeyedStep::kGroup, to, where, a, b, c);
}

// Gives pair<K, pair<V, W>>, as the member does.
template <class K, class V, class K2, class W>
auto Join(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
          const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<std::pair<V, W>>("Join", rdd::KeyedStep::kJoin, to, where, left, right);
}

// Gives pair<K, pair<V, optional<W>>>.
template <class K, class V, class K2, class W>
auto LeftOuterJoin(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
                   const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<std::pair<V, std::optional<Owned<W>>>>(
      "LeftOuterJoin", rdd::KeyedStep::kLeftJoin, to, where, left, right);
}

// Gives pair<K, pair<optional<V>, W>>.
template <class K, class V, class K2, class W>
auto RightOuterJoin(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
                    const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<std::pair<std::optional<Owned<V>>, W>>(
      "RightOuterJoin", rdd::KeyedStep::kRightJoin, to, where, left, right);
}

// Gives pair<K, pair<optional<V>, optional<W>>>.
template <class K, class V, class K2, class W>
auto FullOuterJoin(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
                   const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<std::pair<std::optional<Owned<V>>, std::optional<Owned<W>>>>(
      "FullOuterJoin", rdd::KeyedStep::kFullJoin, to, where, left, right);
}

// Gives the pairs of `left` whose key `right` lacks.
template <class K, class V, class K2, class W>
auto SubtractByKey(const Rdd<std::pair<K, V>>& left, const Rdd<std::pair<K2, W>>& right,
                   const Partitioning& to = {}, Where where = Where::current()) {
  return rdd::MeetByKey<V>("SubtractByKey", rdd::KeyedStep::kSubtract, to, where, left, right);
}

}  // namespace tusk
