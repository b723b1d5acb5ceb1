// Collections as sets. Two records are equal when all their parts are.
#pragma once

#include "mapreduce/rdd/rdd.h"

namespace tusk {
namespace rdd {

template <class T, class... Others>
Rdd<Owned<T>> MeetByRecord(const char* name, KeyedStep step, int partitions, const Where& where,
                           const Rdd<T>& first, const Rdd<Others>&... others) {
  static_assert((std::is_same_v<Owned<Others>, Owned<T>> && ...),
                "both collections need the same record type");
  return Rdd<Owned<T>>(AddKeyed(
      {name, step, SpecOf<KeyDecoder<T>>(), partitions},
      {{first.node(), SpecOf<KeyEncoder<T>>()}, {others.node(), SpecOf<KeyEncoder<Others>>()}...},
      where));
}

}  // namespace rdd

template <class T>
Rdd<Owned<T>> Distinct(const Rdd<T>& records, int partitions = 0, Where where = Where::current()) {
  return rdd::MeetByRecord("Distinct", rdd::KeyedStep::kDistinct, partitions, where, records);
}

// Gives each record that both have, once.
template <class T, class U>
Rdd<Owned<T>> Intersection(const Rdd<T>& a, const Rdd<U>& b, int partitions = 0,
                           Where where = Where::current()) {
  return rdd::MeetByRecord("Intersection", rdd::KeyedStep::kIntersection, partitions, where, a, b);
}

// Gives the records of `a` that `b` lacks, as often as `a` has them.
template <class T, class U>
Rdd<Owned<T>> Subtract(const Rdd<T>& a, const Rdd<U>& b, int partitions = 0,
                       Where where = Where::current()) {
  return rdd::MeetByRecord("Subtract", rdd::KeyedStep::kSubtract, partitions, where, a, b);
}

}  // namespace tusk
