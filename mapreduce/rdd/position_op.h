// A FlatMap whose function also learns where its record stands. Samples, indices and salts are
// functions of that position, so a partition that is computed again comes out the same.
#pragma once

#include "mapreduce/rdd/rdd.h"

namespace tusk::rdd {

struct Position {
  int partition = 0;
  int64_t index = 0;
};

// F is void(const S&..., Position, const T&, Emitter<U>&).
template <class F, class T, class U, class... S>
struct PositionOp final : Stage<T> {
  static constexpr const char* kKind = "ByPosition";
  using In = T;
  using Out = U;
  static std::unique_ptr<Operator> Decode(Reader& in) { return MakeOperator<PositionOp>(in); }
  explicit PositionOp(Reader& in) { function.DecodeFrom(in); }

  Status Push(std::span<const T> batch) override {
    emitter.stage = static_cast<Stage<U>*>(this->next());
    for (const T& record : batch) function(Position{this->partition_, index++}, record, emitter);
    return emitter.Flush();
  }

  Function<F, S...> function;
  StageEmitter<U> emitter;
  int64_t index = 0;
};

template <class U, class T, class F, class... S>
Rdd<U> ByPosition(const Rdd<T>& records, const NarrowOptions& options, const Where& where,
                  const Bound<S...>& bound, F) {
  return Rdd<U>(AddNarrow(records.node(), mapreduce::DescriptorOf<PositionOp<F, T, U, S...>>(),
                          BoundFunction(bound.values, where), where, options));
}

}  // namespace tusk::rdd
