// A key that many records of a shuffle have.
#pragma once

#include <cstdint>
#include <string>

namespace tusk::mapreduce {

struct HotKey {
  int partition = 0;
  std::string text;     // The key as its user would write it. A long one is cut.
  int64_t records = 0;  // This is an estimate from a sample.

  bool operator==(const HotKey&) const = default;
};

}  // namespace tusk::mapreduce
