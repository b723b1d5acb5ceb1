#include "common/grpc/status_bridge.h"

#include <string>
#include <string_view>

namespace tusk {
namespace {

// gRPC says "failed to connect to all addresses; last error: UNKNOWN: ipv4:HOST:PORT: Failed to
// connect to remote host: Connection refused". People need only the address and the last part.
std::string InPlainWords(std::string_view message) {
  if (!message.starts_with("failed to connect to all addresses")) return std::string(message);
  std::string text = "cannot connect";
  for (const std::string_view scheme : {" ipv4:", " ipv6:"}) {
    if (const size_t at = message.find(scheme); at != std::string_view::npos) {
      const std::string_view rest = message.substr(at + scheme.size());
      text.append(" to ").append(rest.substr(0, rest.find(": ")));
    }
  }
  const size_t reason = message.rfind(": ");
  return reason == std::string_view::npos ? text : text.append(message.substr(reason));
}

}  // namespace

WireStatus ToWire(const Status& status) {
  return {.code = static_cast<int>(status.code()),
          .reason = static_cast<int>(status.reason()),
          .message = {status.message().data(), status.message().size()}};
}

Status FromWire(const WireStatus& wire) {
  if (wire.code == 0) return Status::Ok();
  constexpr int kLastCode = static_cast<int>(Code::kUnauthenticated);
  constexpr int kLastReason = static_cast<int>(Reason::kNmNotYetReady);
  const Code code =
      wire.code > 0 && wire.code <= kLastCode ? static_cast<Code>(wire.code) : Code::kUnknown;
  const Reason reason = wire.reason > 0 && wire.reason <= kLastReason
                            ? static_cast<Reason>(wire.reason)
                            : Reason::kNone;
  return Status(code, InPlainWords({wire.message.data, wire.message.size}), reason);
}

}  // namespace tusk
