// Hadoop's zero-compressed integer: one byte from -112 to 127, else a byte that tells sign and
// length, then the magnitude in big-endian bytes (of negative numbers the one's complement).
#pragma once

#include <cstdint>
#include <string>

#include "common/base/bytes.h"

namespace tusk {

inline void AppendVlong(std::string* out, int64_t value) {
  if (value >= -112 && value <= 127) {
    out->push_back(static_cast<char>(value));
    return;
  }
  int marker = -112;
  if (value < 0) {
    value = ~value;
    marker = -120;
  }
  int bytes = 0;
  for (int64_t rest = value; rest != 0; rest >>= 8) ++bytes;
  out->push_back(static_cast<char>(marker - bytes));
  for (int i = bytes - 1; i >= 0; --i) out->push_back(static_cast<char>(value >> (8 * i)));
}

inline bool ReadVlong(ByteReader* in, int64_t* value) {
  int8_t first = 0;
  if (!in->ReadBigEndian(&first)) return false;
  if (first >= -112) {
    *value = first;
    return true;
  }
  const bool negative = first < -120;
  const int bytes = negative ? -120 - first : -112 - first;
  uint64_t magnitude = 0;
  for (int i = 0; i < bytes; ++i) {
    uint8_t byte = 0;
    if (!in->ReadBigEndian(&byte)) return false;
    magnitude = magnitude << 8 | byte;
  }
  *value = static_cast<int64_t>(negative ? ~magnitude : magnitude);
  return true;
}

}  // namespace tusk
