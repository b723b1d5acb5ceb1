// The bytes of one connection, in plain or through a cipher. RPC, HTTP and the data port all send and
// receive through this class. No call waits: Socket and the event loops do that.
//
// Owns:    the cipher. Borrows the descriptor.
// Threads: one sender and one receiver at a time; with TLS, one thread.
// Fails:   kUnavailable with the bare cause, such as "Connection reset by peer".
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace tusk {

// How many bytes were received: 0 at the end of the stream, and empty if none have arrived yet.
using Received = StatusOr<std::optional<size_t>>;

// The system calls, for ciphers.
Received ReceivePlain(int fd, char* to, size_t size);
StatusOr<size_t> SendPlain(int fd, std::span<const std::string_view> parts);

// Its methods behave as those of ByteStream.
class StreamCipher {
 public:
  virtual ~StreamCipher() = default;
  virtual Received Receive(int fd, char* to, size_t size) = 0;
  virtual StatusOr<size_t> Send(int fd, std::span<const std::string_view> parts) = 0;
  virtual bool has_buffered_input() const { return false; }
  virtual StatusOr<bool> Handshake(int /*fd*/) { return true; }
  virtual std::string channel_binding() const { return {}; }
};

class ByteStream {
 public:
  explicit ByteStream(int fd = -1) : fd_(fd) {}

  // All later bytes pass through `cipher`.
  void Encrypt(std::unique_ptr<StreamCipher> cipher) { cipher_ = std::move(cipher); }
  // A client calls this until it returns true, and waits for input in between. On a server, Receive
  // does the handshake.
  StatusOr<bool> Handshake() { return cipher_ == nullptr ? true : cipher_->Handshake(fd_); }
  // A value that only the two ends of this TLS connection know; empty without TLS.
  std::string channel_binding() const { return cipher_ ? cipher_->channel_binding() : ""; }

  Received Receive(char* to, size_t size);
  // As Receive, but the bytes are received again later.
  Received Peek(char* to, size_t size);
  // Returns how many bytes were sent, which is 0 if the socket is full. The next call must begin with
  // the rest, because a cipher may have encrypted that already.
  StatusOr<size_t> Send(std::span<const std::string_view> parts);
  StatusOr<size_t> Send(std::string_view bytes) { return Send(std::span(&bytes, 1)); }

  // Whether Receive has bytes that poll(2) does not see. Ask this before waiting for input.
  bool has_buffered_input() const;

 private:
  int fd_;
  std::unique_ptr<StreamCipher> cipher_;
  std::string peeked_;  // decrypted
};

}  // namespace tusk
