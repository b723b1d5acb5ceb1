#include "mapreduce/python/ports/acceptor.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <list>

#include "mapreduce/python/ports/background.h"

namespace tusk::ports {
namespace {

constexpr size_t kMaxHandshakes = 128;
constexpr int kPauseMicroseconds = 10'000;  // While the process has no free descriptor.

class Acceptor {
 public:
  Acceptor(int listener, int queue, const SessionKey& key)
      : listener_(listener), queue_(queue), key_(key) {}
  Acceptor(const Acceptor&) = delete;
  Acceptor& operator=(const Acceptor&) = delete;
  ~Acceptor() {
    handshakes_.clear();
    // A forked child may have copies of both, which would keep them open.
    for (const int socket : {listener_, queue_}) {
      ::shutdown(socket, SHUT_RDWR);
      ::close(socket);
    }
  }

  void Run() {
    enum { kQueue, kListener, kFirstHandshake };
    for (;;) {
      pollfd polled[kFirstHandshake + kMaxHandshakes] = {{queue_, POLLIN}, {listener_, POLLIN}};
      nfds_t count = kFirstHandshake;
      for (const Connection& connection : handshakes_) polled[count++] = connection.awaited();
      ::poll(polled, count, handshakes_.empty() ? -1 : handshakes_.front().MillisecondsLeft());
      if (polled[kQueue].revents != 0) return;
      ContinueHandshakes(&polled[kFirstHandshake]);
      if (polled[kListener].revents != 0) Accept();
    }
  }

 private:
  void ContinueHandshakes(const pollfd* polled) {
    for (auto it = handshakes_.begin(); it != handshakes_.end(); ++polled) {
      const bool is_due = polled->revents != 0 || it->MillisecondsLeft() == 0;
      const auto state = is_due ? it->ContinueHandshake() : Connection::State::kWaiting;
      if (state == Connection::State::kAuthenticated) Enqueue(it->Release());
      it = state == Connection::State::kWaiting ? std::next(it) : handshakes_.erase(it);
    }
  }

  void Enqueue(int socket) const {
    if (socket >= 0 && ::write(queue_, &socket, sizeof(socket)) < 0) ::close(socket);
  }

  void Accept() {
    const int socket = ::accept4(listener_, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (socket < 0) {
      if (errno == EMFILE || errno == ENFILE) ::usleep(kPauseMicroseconds);
      return;
    }
    if (handshakes_.size() == kMaxHandshakes) DropOneHandshake();
    sockaddr_in own{};
    socklen_t size = sizeof(own);
    ::getsockname(socket, reinterpret_cast<sockaddr*>(&own), &size);
    handshakes_.emplace_back(socket, Connection::Side::kServer, own, key_);
  }

  // Strangers go first, so that many of them cannot push out the session's own connections.
  void DropOneHandshake() {
    const auto stranger =
        std::find_if(handshakes_.begin(), handshakes_.end(),
                     [](const Connection& each) { return !each.HasValidHello(); });
    handshakes_.erase(stranger != handshakes_.end() ? stranger : handshakes_.begin());
  }

  const int listener_;
  const int queue_;
  const SessionKey key_;
  std::list<Connection> handshakes_;  // The oldest is first.
};

}  // namespace

bool StartAcceptor(int listener, int queue, const SessionKey& key) {
  return RunInBackground(new Acceptor(listener, queue, key));
}

}  // namespace tusk::ports
