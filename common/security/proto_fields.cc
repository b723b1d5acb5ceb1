#include "common/security/proto_fields.h"

#include "common/base/bytes.h"

namespace tusk {
namespace {

enum WireType : uint8_t { kVarint = 0, kFixed64 = 1, kLengthDelimited = 2, kFixed32 = 5 };
constexpr int kWireTypeBits = 3;

}  // namespace

bool ForEachProtoField(std::string_view message,
                       const std::function<bool(const ProtoField&)>& visit) {
  ByteReader in(message);
  while (!in.AtEnd()) {
    uint64_t tag = 0;
    if (!in.ReadVarint(&tag)) return false;
    const uint64_t number = tag >> kWireTypeBits;
    uint64_t value = 0;
    std::string_view bytes;
    switch (tag - (number << kWireTypeBits)) {
      case kVarint:
        if (!in.ReadVarint(&value) || !visit({number, static_cast<int64_t>(value)})) return false;
        break;
      case kLengthDelimited:
        if (!in.ReadLengthPrefixed(&bytes) || !visit({number, 0, bytes})) return false;
        break;
      case kFixed64:
        if (!in.ReadBytes(sizeof(uint64_t), &bytes)) return false;
        break;
      case kFixed32:
        if (!in.ReadBytes(sizeof(uint32_t), &bytes)) return false;
        break;
      default:
        return false;
    }
  }
  return true;
}

void AppendProtoField(std::string* out, uint64_t number, int64_t value) {
  AppendVarint(out, number << kWireTypeBits | kVarint);
  AppendVarint(out, static_cast<uint64_t>(value));
}

void AppendProtoField(std::string* out, uint64_t number, std::string_view bytes) {
  AppendVarint(out, number << kWireTypeBits | kLengthDelimited);
  AppendLengthPrefixed(out, bytes);
}

}  // namespace tusk
