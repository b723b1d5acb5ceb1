#include "mapreduce/python/ports/relay.h"

#include <openssl/err.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "mapreduce/python/ports/background.h"

namespace tusk::ports {
namespace {

constexpr int kBufferBytes = 64 << 10;

void CloseTls(SSL* tls) {
  const int socket = SSL_get_fd(tls);
  SSL_free(tls);
  ::close(socket);
}

// One side of a relay. Read and Write return a count of bytes, 0 if they must wait, or kClosed.
class Endpoint {
 public:
  static constexpr int kClosed = -1;

  // Without `tls` the bytes are not encrypted.
  Endpoint(int socket, SSL* tls) : socket_(socket), tls_(tls) {}

  int Read(char* data, int size) {
    if (tls_ != nullptr) return TlsResult(SSL_read(tls_, data, size));
    return SocketResult(::read(socket_, data, size), POLLIN);
  }

  int Write(const char* data, int size) {
    if (tls_ != nullptr) return TlsResult(SSL_write(tls_, data, size));
    return SocketResult(::write(socket_, data, size), POLLOUT);
  }

  // poll reports a hang-up even if no event is asked for, so an idle side is left out.
  pollfd awaited() const { return {events_ != 0 ? socket_ : -1, events_, 0}; }

 private:
  int TlsResult(int result) { return result > 0 ? result : Await(EventsToRetry(tls_, result)); }

  int SocketResult(ssize_t result, short events) {
    if (result > 0) return static_cast<int>(result);
    return result < 0 && errno == EAGAIN ? Await(events) : kClosed;
  }

  int Await(short events) {
    events_ |= events;
    return events != 0 ? 0 : kClosed;
  }

  const int socket_;
  SSL* const tls_;
  short events_ = 0;
};

// The bytes on their way in one direction.
class Direction {
 public:
  // Reads or writes once. Returns false if that must wait.
  bool Copy(Endpoint& from, Endpoint& to) {
    if (begin_ < end_) {
      const int written = to.Write(buffer_ + begin_, end_ - begin_);
      // Bytes for a closed side are dropped. What that side has sent is still delivered.
      begin_ = written == Endpoint::kClosed ? end_ : begin_ + written;
      return written != 0;
    }
    begin_ = 0;
    end_ = from.Read(buffer_, kBufferBytes);
    return end_ != 0;
  }

  bool has_ended() const { return end_ == Endpoint::kClosed; }

 private:
  char buffer_[kBufferBytes];
  int begin_ = 0;
  int end_ = 0;
};

class Relay {
 public:
  Relay(SSL* tls, int local) : tls_(tls), local_(local) {}
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;
  ~Relay() {
    CloseTls(tls_);
    ::close(local_);
  }

  void Run() {
    while (!outgoing_.has_ended() && !incoming_.has_ended()) {
      Endpoint application(local_, nullptr);
      Endpoint peer(SSL_get_fd(tls_), tls_);
      const bool sent = outgoing_.Copy(application, peer);
      const bool received = incoming_.Copy(peer, application);
      if (sent || received) continue;
      pollfd both[] = {application.awaited(), peer.awaited()};
      ::poll(both, 2, -1);
    }
  }

 private:
  SSL* const tls_;
  const int local_;
  Direction outgoing_;
  Direction incoming_;
};

}  // namespace

int StartRelay(SSL* tls) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) {
    CloseTls(tls);
    return -1;
  }
  SSL_set_read_ahead(tls, 1);
  if (RunInBackground(new Relay(tls, ends[0]))) return ends[1];
  ::close(ends[1]);
  return -1;
}

short EventsToRetry(const SSL* tls, int result) {
  const int error = SSL_get_error(tls, result);
  if (error == SSL_ERROR_WANT_READ) return POLLIN;
  if (error == SSL_ERROR_WANT_WRITE) return POLLOUT;
  ERR_clear_error();  // Python's ssl module shares this thread's queue of errors.
  return 0;
}

}  // namespace tusk::ports
