#include "common/net/byte_stream.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

namespace tusk {
namespace {

constexpr size_t kMaxPartsPerSend = 64;

Status LastSocketError() {
  return UnavailableError(std::generic_category().message(errno));
}

Received ReceiveWithFlags(int fd, char* to, size_t size, int flags) {
  while (true) {
    const ssize_t count = ::recv(fd, to, size, flags | MSG_DONTWAIT);
    if (count >= 0) return std::optional<size_t>(count);
    if (errno == EAGAIN) return std::optional<size_t>();
    if (errno != EINTR) return LastSocketError();
  }
}

}  // namespace

Received ReceivePlain(int fd, char* to, size_t size) {
  return ReceiveWithFlags(fd, to, size, 0);
}

StatusOr<size_t> SendPlain(int fd, std::span<const std::string_view> parts) {
  std::array<iovec, kMaxPartsPerSend> vectors;
  const msghdr message{.msg_iov = vectors.data(),
                       .msg_iovlen = std::min(parts.size(), vectors.size())};
  for (size_t i = 0; i < message.msg_iovlen; ++i) {
    vectors[i] = {const_cast<char*>(parts[i].data()), parts[i].size()};
  }
  while (true) {
    const ssize_t count = ::sendmsg(fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count >= 0) return static_cast<size_t>(count);
    if (errno == EAGAIN) return size_t{0};
    if (errno != EINTR) return LastSocketError();
  }
}

Received ByteStream::Receive(char* to, size_t size) {
  if (cipher_ == nullptr) return ReceivePlain(fd_, to, size);
  if (peeked_.empty()) return cipher_->Receive(fd_, to, size);
  const size_t count = peeked_.copy(to, size);
  peeked_.erase(0, count);
  return std::optional(count);
}

Received ByteStream::Peek(char* to, size_t size) {
  if (cipher_ == nullptr) return ReceiveWithFlags(fd_, to, size, MSG_PEEK);
  ASSIGN_OR_RETURN(const std::optional<size_t> count, Receive(to, size));
  peeked_.insert(0, to, count.value_or(0));
  return count;
}

StatusOr<size_t> ByteStream::Send(std::span<const std::string_view> parts) {
  return cipher_ == nullptr ? SendPlain(fd_, parts) : cipher_->Send(fd_, parts);
}

bool ByteStream::has_buffered_input() const {
  return cipher_ != nullptr && (!peeked_.empty() || cipher_->has_buffered_input());
}

}  // namespace tusk
