// The functions of libtusk_ports.so, for python/tusk/_tables/sail/ports.py. They are thread-safe,
// and fail with -1 and errno.
#include <sys/socket.h>

#include <cerrno>

#include "mapreduce/python/ports/acceptor.h"
#include "mapreduce/python/ports/connection.h"

namespace tusk::ports {
namespace {

// Returns an errno value, or 0.
int ConnectAndAuthenticate(Connection& connection, const sockaddr_in& server) {
  const auto* const address = reinterpret_cast<const sockaddr*>(&server);
  if (::connect(connection.awaited().fd, address, sizeof(server)) != 0 && errno != EINPROGRESS)
    return errno;
  for (;;) {
    errno = 0;
    const Connection::State state = connection.ContinueHandshake();
    if (state == Connection::State::kAuthenticated) return 0;
    if (connection.MillisecondsLeft() == 0) return ETIMEDOUT;
    if (state == Connection::State::kFailed) return errno != 0 ? errno : EKEYREJECTED;
    pollfd awaited = connection.awaited();
    ::poll(&awaited, 1, connection.MillisecondsLeft());
  }
}

}  // namespace

#pragma GCC visibility push(default)

// See StartAcceptor.
extern "C" int TuskPortsListen(const SessionKey* key, int listener, int queue) {
  return StartAcceptor(listener, queue, *key) ? 0 : -1;
}

// Waits for the handshake, and returns a non-blocking socket. Both numbers are in host byte order.
extern "C" int TuskPortsConnect(const SessionKey* key, uint32_t host, uint16_t port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return -1;
  const sockaddr_in server{AF_INET, htons(port), {htonl(host)}};
  Connection connection(socket, Connection::Side::kClient, server, *key);
  errno = ConnectAndAuthenticate(connection, server);
  return errno == 0 ? connection.Release() : -1;
}

#pragma GCC visibility pop

}  // namespace tusk::ports
