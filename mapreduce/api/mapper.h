// What a job does with each record of its input.
//
//   struct Tokenizer final : tusk::Mapper<int64_t, std::string_view, std::string_view, int64_t> {
//     void Map(int64_t offset, std::string_view line, Context& context) override {
//       ... context.Emit(word, 1);
//     }
//   };
//
// One object per task attempt, default-constructed; its functions run on that attempt's thread. An
// exception fails the attempt; so does Context::Fail. Global variables are shared with other tasks
// of the same process: keep counts and tables in members.
#pragma once

#include <type_traits>

#include "mapreduce/api/context.h"

namespace tusk {

// Small values come by value, others by reference.
template <class T>
using Argument =
    std::conditional_t<std::is_trivially_copyable_v<T> && sizeof(T) <= 16, T, const T&>;

// Each form of Map hides the others on purpose: only the one that a program overrides is called.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverloaded-virtual"

namespace internal {

// Small values may be taken by reference, too: `override` finds these forms. A class of its own
// each, for two of them may be the same.
template <class K, class V, class Context>
struct MapReferences {
  virtual ~MapReferences() = default;
  virtual void Map(const K&, const V&, Context&) {}
};
template <class K, class V, class Context>
struct MapKeyReference : MapReferences<K, V, Context> {
  virtual void Map(const K&, Argument<V>, Context&) {}
};
template <class K, class V, class Context>
struct MapValueReference : MapKeyReference<K, V, Context> {
  virtual void Map(Argument<K>, const V&, Context&) {}
};

}  // namespace internal

template <class K1, class V1, class K2, class V2>
class Mapper : public internal::MapValueReference<K1, V1, EmitContext<K2, V2>> {
 public:
  using InputKey = K1;
  using InputValue = V1;
  using OutputKey = K2;
  using OutputValue = V2;
  using Context = EmitContext<K2, V2>;

  virtual void Setup(Context& /*context*/) {}
  virtual void Map(Argument<K1> /*key*/, Argument<V1> /*value*/, Context& context) {
    context.Fail(UnimplementedError("this Mapper's Map takes its arguments in another form"));
  }
  virtual void Cleanup(Context& /*context*/) {}
};

#pragma GCC diagnostic pop

}  // namespace tusk
