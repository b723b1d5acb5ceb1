// Actions that fetch a few records, or none.
#pragma once

#include "mapreduce/rdd/rdd.h"

namespace tusk {
namespace rdd {

TUSK_EXPORT StatusOr<std::vector<std::string>> TakeValues(const char* name,
                                                          const EncodedInput& input, int64_t count,
                                                          const Where& where);
TUSK_EXPORT StatusOr<std::vector<std::string>> ValuesOfKey(const EncodedInput& input,
                                                           std::string_view key,
                                                           const Where& where);

template <class F, class T, class... S>
struct ForEachOp final : Stage<T> {
  static constexpr const char* kKind = "ForEach";
  using In = T;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader& in) { return MakeOperator<ForEachOp>(in); }
  explicit ForEachOp(Reader& in) { function.DecodeFrom(in); }

  Status Push(std::span<const T> batch) override {
    return Guarded(
        kKind, function.where, this->partition_, [&] { return records; },
        [&] {
          for (const T& record : batch) {
            function(record);
            ++records;
          }
          return Status::Ok();
        });
  }

  Function<F, S...> function;
  int64_t records = 0;
};

}  // namespace rdd

// Returns the first `count` records. It computes little more than these.
template <class T>
StatusOr<std::vector<Owned<T>>> Take(const Rdd<T>& records, int64_t count,
                                     Where where = Where::current()) {
  return rdd::DecodeRecords<Owned<T>>(
      rdd::TakeValues("Take", rdd::AsValues(records), count, where));
}

// Fails with kFailedPrecondition if there is no record.
template <class T>
StatusOr<Owned<T>> First(const Rdd<T>& records, Where where = Where::current()) {
  ASSIGN_OR_RETURN(auto first, rdd::DecodeRecords<Owned<T>>(
                                   rdd::TakeValues("First", rdd::AsValues(records), 1, where)));
  if (first.empty())
    return rdd::AtPlace(FailedPreconditionError("empty collection"), "First", where);
  return Owned<T>(std::move(first[0]));
}

// Returns the values of `key`. With a partitioner it computes only the key's partition.
template <class K, class V>
StatusOr<std::vector<Owned<V>>> Lookup(const Rdd<std::pair<K, V>>& pairs,
                                       const std::type_identity_t<K>& key,
                                       Where where = Where::current()) {
  std::string scratch;
  return rdd::DecodeRecords<Owned<V>>(
      rdd::ValuesOfKey(rdd::AsPairs(pairs), rdd::KeyBytes(key, &scratch), where));
}

// Calls f(record) in the runners; an attempt that is repeated calls it again.
template <class T, class... S, class F>
Status ForEach(const Rdd<T>& records, Bound<S...> bound, F, Where where = Where::current()) {
  TUSK_CHECK_FUNCTION(F, "ForEach");
  constexpr bool fits = std::is_invocable_v<F, const S&..., const T&>;
  TUSK_CHECK_TAKES(F, fits, "ForEach");
  if constexpr (CaptureFree<F> && fits) {
    return rdd::RunAction(records.node(), mapreduce::DescriptorOf<rdd::ForEachOp<F, T, S...>>(),
                          rdd::BoundFunction(bound.values, where), "ForEach", where)
        .status();
  }
  return Status::Ok();
}
template <class T, class F>
Status ForEach(const Rdd<T>& records, F f, Where where = Where::current()) {
  return tusk::ForEach(records, Bound<>{}, f, where);
}

// Computes all records and returns what the stages did that had to run for it, with the sizes of
// their shuffles' partitions and their hot keys.
template <class T>
StatusOr<std::vector<mapreduce::StageReport>> MeasureStages(const Rdd<T>& records,
                                                            Where where = Where::current()) {
  ASSIGN_OR_RETURN(mapreduce::JobResult job,
                   rdd::RunAction(records.node(), mapreduce::DescriptorOf<rdd::CountOp<T>>(), {},
                                  "MeasureStages", where));
  return std::move(job.stages);
}

}  // namespace tusk
