// Whether the parts of a job fit each other: what Program::NewJob asserts, a sentence each.
//
// What certainly goes wrong is refused, the rest is the user's: bytes of types with a Writable of
// their own may mean the same.
#pragma once

#include <concepts>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>

#include "mapreduce/api/mapper.h"
#include "mapreduce/api/partitioner.h"
#include "mapreduce/api/phases.h"
#include "mapreduce/api/reducer.h"
#include "mapreduce/api/total_order.h"
#include "mapreduce/api/writable.h"

namespace tusk {

struct TextOutput;
struct FixedLengthOutput;
struct SequenceFileOutput;

namespace mapreduce {

// The optional members of a job's type.
template <class J>
struct CombinerOf {
  using Type = NoCombiner;
};
template <class J>
  requires requires { typename J::Combiner; }
struct CombinerOf<J> {
  using Type = typename J::Combiner;
};

// A comparator may take the key as the Mapper emits it or as the Reducer gets it.
template <class J, class C, class K = typename J::Mapper::OutputKey>
using OrderBy = TypedOrder<std::conditional_t<Compares<C, K>, K, typename J::Reducer::InputKey>, C>;
template <class J>
concept HasSortComparator = requires { typename J::SortComparator; };
template <class J>
struct SortOf {
  using Type = NoOrder;
};
template <HasSortComparator J>
struct SortOf<J> {
  using Type = OrderBy<J, typename J::SortComparator>;
};
template <class J>
concept HasGroupingComparator = requires { typename J::GroupingComparator; };
template <class J>
struct GroupingOf {
  using Type = NoOrder;
};
template <HasGroupingComparator J>
struct GroupingOf<J> {
  using Type = OrderBy<J, typename J::GroupingComparator>;
};

template <class J>
concept GroupsByFirst = std::same_as<typename J::GroupingComparator, ByFirst>;
// Whether the sort comparator is known to take no two different keys for equal.
template <class J, class K = typename J::Mapper::OutputKey>
concept SortsPlainKeys = (std::is_arithmetic_v<K> || std::convertible_to<K, std::string_view>) &&
                         (std::same_as<typename J::SortComparator, std::greater<>> ||
                          std::same_as<typename J::SortComparator, std::greater<K>>);

// A job without a Partitioner gets one that sends all keys of a group to one reducer. A hash of the
// key's bytes does that only if no comparator can take different keys for equal.
template <class J>
struct PartitionerOf {
  static constexpr bool kNeedsRanges =
      HasGroupingComparator<J> || (HasSortComparator<J> && !SortsPlainKeys<J>);
  using Type =
      std::conditional_t<GroupsByFirst<J>, ByFirst,
                         std::conditional_t<kNeedsRanges, TotalOrderPartitioner, HashPartitioner>>;
};
template <class J>
  requires requires { typename J::Partitioner; }
struct PartitionerOf<J> {
  using Type = typename J::Partitioner;
};

// Derived from tusk::Mapper or tusk::Reducer, publicly.
template <class Part>
concept IsPart = requires(Part& part) { AsBase(part); };
template <class J>
concept ReducerIsPart = !requires { typename J::Reducer; } || IsPart<typename J::Reducer>;
template <class J>
concept CombinerIsPart = !requires { typename J::Combiner; } || IsPart<typename J::Combiner>;

// Setup and Cleanup are run where they can be called so; a private one overrides.
template <class Part>
concept HasRightSetup = (requires(Part& part, typename Part::Context& context) {
                          part.Setup(context);
                        } || !requires { &Part::Setup; }) &&
                        (requires(Part& part, typename Part::Context& context) {
                          part.Cleanup(context);
                        } || !requires { &Part::Cleanup; });

// Java's names and those of test frameworks, which nobody calls.
template <class Part>
consteval bool HasSmallSetup() {
  constexpr bool setup = requires(Part& part, typename Part::Context& context) {
    part.setup(context);
  } || requires(Part& part, typename Part::Context& context) { part.SetUp(context); };
  constexpr bool cleanup = requires(Part& part, typename Part::Context& context) {
    part.cleanup(context);
  } || requires(Part& part, typename Part::Context& context) { part.CleanUp(context); };
  return (setup && !HasSetup<Part>()) || (cleanup && !HasCleanup<Part>());
}

// Of a class M that has its own Map, and may be asked for it.
template <class M>
consteval bool HasMap() {
  using Base = Mapper<typename M::InputKey, typename M::InputValue, typename M::OutputKey,
                      typename M::OutputValue>;
  if constexpr (!requires(M& m, const typename M::InputKey& key,
                          const typename M::InputValue& value,
                          typename M::Context& context) { m.Map(key, value, context); }) {
    return false;
  } else if constexpr (requires { &M::Map; }) {
    return !std::is_same_v<decltype(&M::Map), decltype(&Base::Map)>;
  } else {
    return true;  // several
  }
}
template <class R>
consteval bool HasReduce() {
  using Base = Reducer<typename R::InputKey, typename R::InputValue, typename R::OutputKey,
                       typename R::OutputValue>;
  if constexpr (!requires(R& r, const typename R::InputKey& key, typename R::Values& values,
                          typename R::Context& context) { r.Reduce(key, values, context); }) {
    return false;
  } else if constexpr (requires { &R::Reduce; }) {
    return !std::is_same_v<decltype(&R::Reduce), decltype(&Base::Reduce)>;
  } else {
    return true;
  }
}

template <class J>
struct JobChecks {
  using M = typename J::Mapper;
  using K = typename M::OutputKey;
  using V = typename M::OutputValue;
  using P = typename PartitionerOf<J>::Type;
  using C = typename CombinerOf<J>::Type;

  static constexpr bool kTotalOrder = std::is_base_of_v<TotalOrderPartitioner, P>;
  static constexpr bool kSorts = kTotalOrder || HasSortComparator<J> || HasGroupingComparator<J>;
  static constexpr bool kSplitsGroups =
      HasGroupingComparator<J> && std::is_same_v<P, HashPartitioner>;
  static constexpr bool kTravels = IsWritable<K> && IsWritable<V>;
  static constexpr bool kPartitioner =
      requires(P& partitioner, const K& key, std::string_view encoded, int partitions) {
        { partitioner.Partition(key, encoded, partitions) } -> std::convertible_to<int>;
      };

  template <class R>
  static constexpr bool kArrives =
      IsWritable<typename R::InputKey> && IsWritable<typename R::InputValue>;
  template <class R>
  static constexpr bool kKey = kSameEncoding<K, typename R::InputKey>;
  template <class R>
  static constexpr bool kValue = kSameEncoding<V, typename R::InputValue>;
  // The same types go in and out, or none is there.
  template <class R>
  static constexpr bool kRepeats = kSameEncoding<typename R::InputKey, typename R::OutputKey> &&
                                   kSameEncoding<typename R::InputValue, typename R::OutputValue>;

  // Our own outputs write any types that have a Writable; another may know its job's types only.
  static constexpr bool kAnyOutput = std::is_same_v<typename J::Output, TextOutput> ||
                                     std::is_same_v<typename J::Output, FixedLengthOutput> ||
                                     std::is_same_v<typename J::Output, SequenceFileOutput>;
  // What the job's Output is given.
  template <class OutK, class OutV>
  static constexpr bool kOutput =
      !std::is_same_v<typename J::Output, TextOutput> || (HasText<OutK> && HasText<OutV>);
};

}  // namespace mapreduce
}  // namespace tusk
