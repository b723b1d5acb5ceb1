// What travels on a line: a plain TCP connection between a master and a JournalNode, on the port
// that also takes gRPC. A message of gRPC wakes five threads at each end, one on a line a single one.
//
//   frame = length of the body, 4 bytes, big-endian | tag, 1 byte | body
//
// The master says kHello and gets kAnswer without a body. Then it sends one kCall or kRead at a time,
// and gets kAnswer or kError. The first byte is always 0, which no gRPC connection begins with.
//
// Frames are small and only one is under way, so each fits into the socket's buffer: no sender waits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/net/socket.h"

namespace tusk::journal {

inline constexpr size_t kMaxLineBody = 128 << 10;
// What a kHello is signed for, as if it were a method of gRPC.
inline constexpr char kLineMethod[] = "/tusk.Journal/Line";

enum class LineTag : uint8_t {
  kHello,   // The body is a signature (common/security/cluster_secret.h).
  kCall,    // The body is what kJournalCallMethod takes (journal_codec.h).
  kRead,    // The body is what kJournalReadMethod takes.
  kAnswer,  // The body is what these methods answer.
  kError,   // The body is a Code, 1 byte, and its text.
};

struct LineFrame {
  LineTag tag = LineTag::kHello;
  std::string body;
};

// Makes the socket's buffer large enough for any frame.
void PrepareLine(const Socket& socket);

// Never waits. If the frame does not fit, the socket is shut down, which both ends' receivers notice.
void SendLineFrame(Socket* socket, LineTag tag, std::string_view body);
// An answer that is too large becomes the error kUnavailable.
void SendLineAnswer(Socket* socket, const StatusOr<std::string>& answer);

// kInvalidArgument for a length above kMaxLineBody. The tag may be one that this program does not know.
StatusOr<LineFrame> ReceiveLineFrame(Socket* socket, const Deadline& deadline);
// What SendLineAnswer has sent.
StatusOr<std::string> AnswerOf(LineFrame frame);

}  // namespace tusk::journal
