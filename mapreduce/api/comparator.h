// The order in which keys reach a reducer, and which of them meet in one call of Reduce.
//
//   using SortComparator = std::greater<>;       // left out: the order of the keys' Writable
//   using GroupingComparator = tusk::ByFirst;    // left out: keys that sort as equal
//
// A comparator is a class with `int Compare(const K& a, const K& b)`, which returns a number below
// 0, 0 or a number above (or a <=> b); or it says "a before b", as std::less does. If it needs a
// setting it has `void Setup(TaskAttemptContext&)`. Each attempt has one of its own.
#pragma once

#include <compare>
#include <concepts>
#include <string>
#include <string_view>
#include <type_traits>

#include "mapreduce/api/composite_writable.h"
#include "mapreduce/api/context.h"
#include "mapreduce/api/partitioner.h"
#include "mapreduce/engine/plan/shuffle.h"

namespace tusk {

// Looks only at the first part of keys that are pairs, tuples or plain structs. As a job's
// Partitioner and GroupingComparator it makes a secondary sort.
struct ByFirst {
  template <encoding::HasParts K>
  int Compare(const K& a, const K& b) const {
    return EncodedValue<First<K>>().Of(FirstOf(a)).compare(EncodedValue<First<K>>().Of(FirstOf(b)));
  }
  template <encoding::HasParts K>
  int Partition(const K& key, std::string_view /*encoded*/, int partitions) const {
    return HashPartitioner().Partition(key, EncodedValue<First<K>>().Of(FirstOf(key)), partitions);
  }

 private:
  template <class K>
  static const auto& FirstOf(const K& key) {
    return std::get<0>(encoding::PartsOf(key));
  }
  template <class K>
  using First = std::remove_cvref_t<decltype(FirstOf(std::declval<const K&>()))>;
};

namespace mapreduce {

// A bool or an unsigned number cannot say "before".
template <class T>
concept IsThreeWay = std::is_signed_v<T> || std::convertible_to<T, std::partial_ordering>;
template <class C, class K>
concept HasCompare = requires(C& comparator, const K& key) {
  { comparator.Compare(key, key) } -> IsThreeWay;
};
template <class C, class K>
concept Compares = HasCompare<C, K> || requires(C& comparator, const K& key) {
  { comparator(key, key) } -> std::same_as<bool>;
};

// Returns an encoded key as people read it; a key without text is shown as its bytes.
template <class K>
std::string KeyText(std::string_view encoded) {
  std::string text;
  if constexpr (HasText<K> && std::default_initializable<K>) {
    K key{};
    std::string kept;
    if (DecodeWithViews(encoded, &key, &kept)) Writable<K>::AppendText(key, &text);
  } else {
    Writable<BytesWritable>::AppendText({std::string(encoded)}, &text);
  }
  return text;
}

// Returns the text of a key's first part.
template <class K>
std::string FirstPartText(std::string_view encoded) {
  const std::string text = KeyText<K>(encoded);
  return text.substr(0, text.find('\t'));
}

// A user's comparator over encoded keys.
class UserOrder : public KeyOrder {
 public:
  // Keys with the same bytes are equal, whatever the comparator would say.
  int Compare(std::string_view a, std::string_view b) const final { return a == b ? 0 : Ask(a, b); }
  uint64_t Prefix(std::string_view /*key*/) const final { return 0; }

  // Returns the comparator's own answer as -1, 0 or 1.
  virtual int Ask(std::string_view a, std::string_view b) const = 0;
  virtual std::string Text(std::string_view key) const = 0;
};

// Stands for the comparator of a job that has none.
struct NoOrder {
  static constexpr bool kFits = true;
  const UserOrder* Open(TaskAttemptContext& /*context*/) { return nullptr; }
};

template <class K, class C>
class TypedOrder final : public UserOrder {
 public:
  static constexpr bool kFits = Compares<C, K>;

  const UserOrder* Open(TaskAttemptContext& context) {
    if constexpr (requires { comparator_.Setup(context); }) comparator_.Setup(context);
    return this;
  }

  int Ask(std::string_view a, std::string_view b) const override {
    // The reducer reports a key that does not decode.
    if (!DecodeWithViews(a, &a_, &kept_a_) || !DecodeWithViews(b, &b_, &kept_b_)) return 0;
    if constexpr (!kFits) {
      return 0;  // The job is refused in one sentence, to which the compiler shall add nothing.
    } else if constexpr (HasCompare<C, K>) {
      const auto order = comparator_.Compare(a_, b_);
      return order < 0 ? -1 : order == 0 ? 0 : 1;
    } else {
      return comparator_(a_, b_) ? -1 : comparator_(b_, a_) ? 1 : 0;
    }
  }
  std::string Text(std::string_view key) const override { return KeyText<K>(key); }

 private:
  mutable C comparator_;
  mutable K a_{};
  mutable K b_{};
  mutable std::string kept_a_;
  mutable std::string kept_b_;
};

}  // namespace mapreduce
}  // namespace tusk
