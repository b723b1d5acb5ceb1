// Aggregations by key, and in a tree.
//
// add(sum, value) and merge(sum, other) either change `sum`, which they then take by reference, or
// return the new sum. Values of Bind come first in each of an operator's functions.
#pragma once

#include <cmath>
#include <map>

#include "mapreduce/rdd/operators/pairs.h"
#include "mapreduce/rdd/operators/partition_by.h"

namespace tusk {
namespace rdd {

// These are Rules as combine_ops.h describes them.
template <SumType kType, class A, class AddF, class MergeF, class... S>
struct FoldingRule {
  using Sum = A;

  void DecodeFrom(Reader& in) { add.DecodeFrom(in); }
  const std::string& where() const { return add.where; }
  void Add(A& sum, const auto& value) const { FoldInto<kType>(add, sum, value); }
  void Merge(A& sum, const A& other) const {
    std::apply(
        [&](const S&... bound) {
          FoldInto<kType>(Function<MergeF, const S&...>{{bound...}, {}}, sum, other);
        },
        add.bound);
  }

  Function<AddF, S...> add;
};

template <class A, class CreateF, class AddF, class MergeF, class... S>
struct CombineRule : FoldingRule<SumType::kOfFirstValue, A, AddF, MergeF, S...> {
  static constexpr const char* kKind = "CombineByKey";
  A Create(const auto& value) const {
    return std::apply([&](const S&... bound) { return A(CreateF{}(bound..., value)); },
                      this->add.bound);
  }
};

template <class A, class AddF, class MergeF, class... S>
struct AggregateRule : FoldingRule<SumType::kOfZero, A, AddF, MergeF, S...> {
  static constexpr const char* kKind = "AggregateByKey";
  void DecodeFrom(Reader& in) {
    this->add.DecodeFrom(in);
    Codec<A>::Decode(in, zero);
  }
  A Create(const auto& value) const {
    A sum = zero;
    this->Add(sum, value);
    return sum;
  }

  A zero{};
};

// Merges the sums of another rule.
template <class Rule>
struct MergeRule : Rule {
  static constexpr const char* kKind = "TreeAggregate";
  using Sum = typename Rule::Sum;
  Sum Create(const Sum& sum) const { return sum; }
  void Add(Sum& sum, const Sum& other) const { this->Merge(sum, other); }
};

// Gives one pair for its partition: the partition's number and the sum of its records.
template <class Rule, class T>
struct PartialSumOp final : Stage<T> {
  static constexpr const char* kKind = "TreeAggregate";
  using In = T;
  using Out = std::pair<int, typename Rule::Sum>;
  static std::unique_ptr<Operator> Decode(Reader& in) { return MakeOperator<PartialSumOp>(in); }
  explicit PartialSumOp(Reader& in) {
    rule.DecodeFrom(in);
    partial.second = std::move(rule.zero);
  }

  Status Push(std::span<const T> batch) override {
    return Guarded(
        kKind, rule.where(), this->partition_, [&] { return records; },
        [&] {
          for (const T& record : batch) {
            rule.Add(partial.second, record);
            ++records;
          }
          return Status::Ok();
        });
  }
  Status Finish(TaskContext&) override {
    partial.first = this->partition_;
    return static_cast<Stage<Out>*>(this->next())->Push({&partial, 1});
  }

  Rule rule;
  Out partial;
  int64_t records = 0;
};

// Merges neighbouring partial sums in up to depth - 1 shuffles, so that their order is kept.
template <class Rule, class A>
auto MergeInLevels(Rdd<std::pair<int, A>> sums, const std::string& rule, int depth,
                   const Where& where) {
  const int fan_in =
      std::max(2, static_cast<int>(std::ceil(std::pow(sums.partitions(), 1.0 / depth))));
  while (sums.partitions() > fan_in) {
    const auto by_number = CustomPartitioning<int>((sums.partitions() + fan_in - 1) / fan_in,
                                                   [](int key, int) { return key; });
    const auto by_parent = [](int width, const std::pair<int, A>& sum) {
      return std::pair(sum.first / width, sum.second);
    };
    sums = CombineByRule<MergeRule<Rule>>(sums.Map(Bind(fan_in), by_parent, where), rule, by_number,
                                          where);
  }
  return sums;
}

}  // namespace rdd

// create(value) makes a sum of the first value that a task sees of a key.
template <class K, class V, class... S, class Create, class Add, class Merge>
auto CombineByKey(const Rdd<std::pair<K, V>>& pairs, Bound<S...> bound, Create, Add, Merge,
                  const Partitioning& to = {}, Where where = Where::current()) {
  TUSK_CHECK_FUNCTION(Create, "CombineByKey");
  TUSK_CHECK_FUNCTION(Add, "CombineByKey");
  TUSK_CHECK_FUNCTION(Merge, "CombineByKey");
  using A = Owned<std::invoke_result_t<Create, const S&..., const V&>>;
  static_assert(Serializable<A>, "CombineByKey: give the sum's type a Codec");
  if constexpr (CaptureFree<Create> && Serializable<A> &&
                rdd::Folds<rdd::SumType::kOfFirstValue, Add, Merge, A, V, S...>) {
    return rdd::CombineByRule<rdd::CombineRule<A, Create, Add, Merge, S...>>(
        pairs, rdd::BoundFunction(bound.values, where), to, where);
  } else {
    return Rdd<std::pair<Owned<K>, A>>();
  }
}
template <class K, class V, class Create, class Add, class Merge>
auto CombineByKey(const Rdd<std::pair<K, V>>& pairs, Create create, Add add, Merge merge,
                  const Partitioning& to = {}, Where where = Where::current()) {
  return tusk::CombineByKey(pairs, Bound<>{}, create, add, merge, to, where);
}

// `zero` may be used any number of times for a key, so it must not change a sum.
template <class K, class V, class... S, class A, class Add, class Merge>
auto AggregateByKey(const Rdd<std::pair<K, V>>& pairs, Bound<S...> bound, const A& zero, Add, Merge,
                    const Partitioning& to = {}, Where where = Where::current()) {
  TUSK_CHECK_FUNCTION(Add, "AggregateByKey");
  TUSK_CHECK_FUNCTION(Merge, "AggregateByKey");
  static_assert(Serializable<A>, "AggregateByKey: give the sum's type a Codec");
  if constexpr (Serializable<A> && rdd::Folds<rdd::SumType::kOfZero, Add, Merge, A, V, S...>) {
    return rdd::CombineByRule<rdd::AggregateRule<A, Add, Merge, S...>>(
        pairs, rdd::BoundFunction(bound.values, where) + Encoded(zero), to, where);
  } else {
    return Rdd<std::pair<Owned<K>, A>>();
  }
}
template <class K, class V, class A, class Add, class Merge>
auto AggregateByKey(const Rdd<std::pair<K, V>>& pairs, const A& zero, Add add, Merge merge,
                    const Partitioning& to = {}, Where where = Where::current()) {
  return tusk::AggregateByKey(pairs, Bound<>{}, zero, add, merge, to, where);
}

template <class K, class V, class... S, class F>
auto FoldByKey(const Rdd<std::pair<K, V>>& pairs, Bound<S...> bound, const Owned<V>& zero, F f,
               const Partitioning& to = {}, Where where = Where::current()) {
  // The zero has been converted to the type of the values, so these are what the user must change.
  TUSK_CHECK_FUNCTION(F, "FoldByKey");
  if constexpr (rdd::Reduces<F, V, S...>) {
    const rdd::ShownAs shown("FoldByKey");
    return tusk::AggregateByKey(pairs, std::move(bound), zero, f, f, to, where);
  } else {
    return Rdd<Owned<std::pair<K, V>>>();
  }
}
template <class K, class V, class F>
auto FoldByKey(const Rdd<std::pair<K, V>>& pairs, const Owned<V>& zero, F f,
               const Partitioning& to = {}, Where where = Where::current()) {
  return tusk::FoldByKey(pairs, Bound<>{}, zero, f, to, where);
}

// Only the < of integers and strings is sure to tell all different keys apart.
template <class K>
using CountsOf =
    std::map<K, int64_t,
             std::conditional_t<std::is_integral_v<K> || std::is_same_v<K, std::string>,
                                std::less<K>, rdd::ByKeyBytes>>;

template <class K, class V>
StatusOr<CountsOf<Owned<K>>> CountByKey(const Rdd<std::pair<K, V>>& pairs,
                                        Where where = Where::current()) {
  const rdd::ShownAs shown("CountByKey");
  const auto count = [](int64_t& sum, const V&) { ++sum; };
  ASSIGN_OR_RETURN(
      const auto counts,
      tusk::AggregateByKey(pairs, int64_t{0}, count, std::plus<>(), {}, where).Collect(where));
  return CountsOf<Owned<K>>(counts.begin(), counts.end());
}

template <class T>
StatusOr<CountsOf<Owned<T>>> CountByValue(const Rdd<T>& records, Where where = Where::current()) {
  const rdd::ShownAs shown("CountByValue");
  return tusk::CountByKey(
      records.Map([](const T& record) { return std::pair(record, true); }, where), where);
}

// Like Aggregate, but runners merge the sums of the partitions in `depth` levels, so that few of
// them reach the program.
template <class T, class... S, class A, class Add, class Merge>
StatusOr<A> TreeAggregate(const Rdd<T>& records, Bound<S...> bound, A zero, Add, Merge,
                          int depth = 2, Where where = Where::current()) {
  TUSK_CHECK_FUNCTION(Add, "TreeAggregate");
  TUSK_CHECK_FUNCTION(Merge, "TreeAggregate");
  static_assert(Serializable<A>, "TreeAggregate: give the sum's type a Codec");
  if (depth < 1) {
    return rdd::Refused(
        "TreeAggregate", where,
        "Depth must be greater than or equal to 1 but got " + std::to_string(depth) + ".");
  }
  if constexpr (Serializable<A> && rdd::Folds<rdd::SumType::kOfZero, Add, Merge, A, T, S...>) {
    const rdd::ShownAs shown("TreeAggregate");
    using Rule = rdd::AggregateRule<A, Add, Merge, S...>;
    const std::string bytes = rdd::BoundFunction(bound.values, where) + Encoded(zero);
    const Rdd<std::pair<int, A>> partial(rdd::AddNarrow(
        records.node(), mapreduce::DescriptorOf<rdd::PartialSumOp<Rule, T>>(), bytes, where));
    ASSIGN_OR_RETURN(const auto sums,
                     rdd::MergeInLevels<Rule>(partial, bytes, depth, where).Collect(where));
    const rdd::Function<Merge, S...> merge{std::move(bound.values), {}};
    RETURN_IF_ERROR(rdd::CatchingLostSum("TreeAggregate", [&] {
      for (const auto& sum : sums) rdd::FoldInto(merge, zero, sum.second);
      return Status::Ok();
    }));
  }
  return zero;
}
template <class T, class A, class Add, class Merge>
StatusOr<A> TreeAggregate(const Rdd<T>& records, A zero, Add add, Merge merge, int depth = 2,
                          Where where = Where::current()) {
  return tusk::TreeAggregate(records, Bound<>{}, std::move(zero), add, merge, depth, where);
}

// Fails with kFailedPrecondition if there is no record.
template <class T, class F>
StatusOr<Owned<T>> TreeReduce(const Rdd<T>& records, F, int depth = 2,
                              Where where = Where::current()) {
  TUSK_CHECK_FUNCTION(F, "TreeReduce");
  const rdd::ShownAs shown("TreeReduce");
  using Sum = std::optional<Owned<T>>;
  if constexpr (rdd::Reduces<F, T>) {
    const auto add = [](Sum& sum, const auto& record) {
      if (sum.has_value()) return rdd::FoldInto<rdd::SumType::kOfFirstValue>(F{}, *sum, record);
      sum.emplace(record);
    };
    using Add = decltype(add);
    const auto merge = [](Sum& sum, const Sum& other) {
      if (other.has_value()) Add{}(sum, *other);
    };
    ASSIGN_OR_RETURN(Sum sum, tusk::TreeAggregate(records, Sum(), add, merge, depth, where));
    if (sum.has_value()) return std::move(*sum);
  }
  return rdd::AtPlace(FailedPreconditionError("empty collection"), "TreeReduce", where);
}

}  // namespace tusk
