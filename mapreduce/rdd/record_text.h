// A record as a line of text. Tabs stand between the parts of pairs and tuples, a group is written
// "[1, 2]" or "[(a, 1), (b, 2)]", and the missing side of an outer join "None".
#pragma once

#include "mapreduce/rdd/key_codec.h"

namespace tusk::rdd {

template <class T>
concept Optional = std::is_same_v<T, std::optional<typename T::value_type>>;
template <class T>
concept Group = internal::kSequence<T> || ::tusk::internal::Set<T>;

template <class T>
consteval bool HasRecordText() {
  if constexpr (HasText<T>) {
    return true;
  } else if constexpr (Optional<T> || Group<T>) {
    return HasRecordText<typename T::value_type>();
  } else if constexpr (internal::kTuple<T>) {
    return []<size_t... I>(std::index_sequence<I...>) {
      return (HasRecordText<std::tuple_element_t<I, T>>() && ...);
    }(std::make_index_sequence<std::tuple_size_v<T>>());
  } else {
    return false;
  }
}

template <bool kInGroup = false, class T>
void AppendRecordText(const T& record, std::string* out) {
  [[maybe_unused]] const char* between = "";
  if constexpr (HasText<T> && !(kInGroup && internal::kTuple<T>)) {
    Writable<T>::AppendText(record, out);
  } else if constexpr (Optional<T>) {
    if (record.has_value()) return AppendRecordText<kInGroup>(*record, out);
    out->append("None");
  } else if constexpr (Group<T>) {
    out->push_back('[');
    for (const auto& element : record) {
      out->append(std::exchange(between, ", "));
      AppendRecordText<true>(element, out);
    }
    out->push_back(']');
  } else {
    const auto append = [&](const auto& part) {
      out->append(std::exchange(between, kInGroup ? ", " : "\t"));
      AppendRecordText<kInGroup>(part, out);
    };
    if (kInGroup) out->push_back('(');
    std::apply([&](const auto&... parts) { (append(parts), ...); }, record);
    if (kInGroup) out->push_back(')');
  }
}

}  // namespace tusk::rdd
