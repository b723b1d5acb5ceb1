// A key's bytes in a shuffle: they order as the keys do. The encoding is Writable's, as in
// MapReduce jobs; what has no Writable is put together from its parts, in the order in which they
// are declared. Types with an Encode of their own keep it, and its order.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "mapreduce/api/writable.h"
#include "mapreduce/rdd/codec.h"

namespace tusk::rdd {

template <class K>
void AppendKey(const K& key, std::string* out);
template <class K>
bool DecodeKey(std::string_view bytes, K* key);

namespace internal {

template <class T>
inline constexpr bool kSequence = false;
template <class T>
inline constexpr bool kSequence<std::vector<T>> = !std::is_same_v<T, bool>;
template <class T, size_t N>
inline constexpr bool kSequence<std::array<T, N>> = true;

template <class T>
inline constexpr bool kTuple = false;
template <class A, class B>
inline constexpr bool kTuple<std::pair<A, B>> = true;
template <class... T>
inline constexpr bool kTuple<std::tuple<T...>> = sizeof...(T) > 0;

// The parts of a key that has some, as a tuple of references.
template <class K>
auto PartsOf(K& key) {
  using T = std::remove_const_t<K>;
  if constexpr (kTuple<T>) {
    return std::apply([](auto&... parts) { return std::tie(parts...); }, key);
  } else if constexpr (::tusk::internal::HasFields<T>) {
    return const_cast<T&>(key).Fields();
  } else {
    return ::tusk::internal::TieFields(key);
  }
}

template <class K>
concept HasParts =
    kTuple<K> || ::tusk::internal::HasFields<K> || ::tusk::internal::PlainAggregate<K>;

// A part before others: as it is where it has a fixed width, else it ends in 00 00, and a zero byte
// within it is written 00 01.
template <class T>
void AppendPart(const T& part, std::string* out) {
  if constexpr (encoding::FixedWidth<T>) {
    Writable<T>::Encode(part, out);
  } else {
    std::string bytes;
    AppendKey(part, &bytes);
    for (const char c : bytes) {
      out->push_back(c);
      if (c == '\0') out->push_back('\1');
    }
    out->append(2, '\0');
  }
}
template <class T>
bool TakePart(std::string_view* bytes, T* part) {
  if constexpr (encoding::FixedWidth<T>) {
    constexpr size_t width = Writable<T>::kBytes;
    if (bytes->size() < width || !Writable<T>::Decode(bytes->substr(0, width), part)) return false;
    bytes->remove_prefix(width);
    return true;
  } else {
    std::string plain;
    for (size_t i = 0; i + 1 < bytes->size(); ++i) {
      if ((*bytes)[i] == '\0') {
        const char after = (*bytes)[++i];
        if (after == '\0') {
          bytes->remove_prefix(i + 1);
          return DecodeKey(plain, part);
        }
        if (after != '\1') return false;
        plain.push_back('\0');
      } else {
        plain.push_back((*bytes)[i]);
      }
    }
    return false;
  }
}

}  // namespace internal

template <class K>
void AppendKey(const K& key, std::string* out) {
  if constexpr (IsWritable<K>) {
    Writable<K>::Encode(key, out);
  } else if constexpr (std::is_enum_v<K>) {
    Writable<std::underlying_type_t<K>>::Encode(static_cast<std::underlying_type_t<K>>(key), out);
  } else if constexpr (::tusk::internal::HasAdlCodec<K>) {
    Writer writer(out);
    Codec<K>::Encode(key, writer);
  } else if constexpr (internal::kSequence<K>) {
    // 01 before each element: the shorter one of two that begin alike is the smaller.
    for (const auto& element : key) {
      out->push_back('\1');
      internal::AppendPart(element, out);
    }
  } else if constexpr (internal::HasParts<K>) {
    std::apply(
        [out](const auto&... parts) {
          size_t left = sizeof...(parts);
          ((--left > 0 ? internal::AppendPart(parts, out) : AppendKey(parts, out)), ...);
        },
        internal::PartsOf(key));
  } else {
    Writer writer(out);
    Codec<K>::Encode(key, writer);
  }
}

template <class K>
bool DecodeKey(std::string_view bytes, K* key) {
  static_assert(
      !encoding::HoldsView<K>::value,
      "A key that is a tuple, a vector or a struct must own its bytes: use std::string in it");
  if constexpr (IsWritable<K>) {
    return Writable<K>::Decode(bytes, key);
  } else if constexpr (std::is_enum_v<K>) {
    std::underlying_type_t<K> number{};
    const bool ok = Writable<std::underlying_type_t<K>>::Decode(bytes, &number);
    *key = static_cast<K>(number);
    return ok;
  } else if constexpr (internal::kSequence<K> && !::tusk::internal::HasAdlCodec<K>) {
    size_t count = 0;
    while (!bytes.empty()) {
      if (bytes[0] != '\1') return false;
      bytes.remove_prefix(1);
      if constexpr (requires { key->emplace_back(); }) {
        if (count == 0) key->clear();
        key->emplace_back();
      } else if (count == key->size()) {
        return false;
      }
      if (!internal::TakePart(&bytes, &(*key)[count++])) return false;
    }
    if constexpr (requires { key->clear(); }) {
      if (count == 0) key->clear();
      return true;
    } else {
      return count == key->size();
    }
  } else if constexpr (internal::HasParts<K> && !::tusk::internal::HasAdlCodec<K>) {
    return std::apply(
        [&bytes](auto&... parts) {
          size_t left = sizeof...(parts);
          return ((--left > 0 ? internal::TakePart(&bytes, &parts) : DecodeKey(bytes, &parts)) &&
                  ...);
        },
        internal::PartsOf(*key));
  } else {
    Reader in(bytes);
    Codec<K>::Decode(in, *key);
    return in.ok() && in.AtEnd();
  }
}

template <class K>
void EncodeKey(const K& key, std::string* out) {
  out->clear();
  AppendKey(key, out);
}

// Orders keys as a shuffle does, whatever their operator< says.
struct ByKeyBytes {
  template <class K>
  bool operator()(const K& a, const K& b) const {
    std::string bytes[2];
    AppendKey(a, &bytes[0]);
    AppendKey(b, &bytes[1]);
    return bytes[0] < bytes[1];
  }
};

// Writes a key for people: its parts in brackets, and "?" for what has no text.
template <class K>
void AppendKeyText(const K& key, std::string* out) {
  [[maybe_unused]] const auto append_part = [out, begin = out->size() + 1](const auto& part) {
    if (out->size() > begin) out->append(", ");
    AppendKeyText(part, out);
  };
  if constexpr (HasText<K> && !internal::kTuple<K>) {
    Writable<K>::AppendText(key, out);
  } else if constexpr (std::is_enum_v<K>) {
    AppendKeyText(static_cast<int64_t>(key), out);
  } else if constexpr (internal::kSequence<K>) {
    out->push_back('[');
    for (const auto& element : key) append_part(element);
    out->push_back(']');
  } else if constexpr (internal::kTuple<K> || (internal::HasParts<K> && !IsWritable<K>)) {
    out->push_back('(');
    std::apply([&](const auto&... parts) { (append_part(parts), ...); }, internal::PartsOf(key));
    out->push_back(')');
  } else {
    out->push_back('?');
  }
}

// A key that is only sorted by may hold views, which nobody can decode.
template <class K>
concept DecodableKey = std::is_default_constructible_v<K> && (IsWritable<K> || Serializable<K>);

template <class K>
std::string TextOfKey(std::string_view bytes) {
  if constexpr (DecodableKey<K>) {
    if (K key{}; DecodeKey(bytes, &key)) {
      std::string text;
      AppendKeyText(key, &text);
      return text;
    }
  }
  return "?";
}

}  // namespace tusk::rdd
