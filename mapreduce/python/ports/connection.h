// A TCP connection whose two ends prove that they have the session's key, by a TLS 1.3 handshake
// with a pre-shared key. docs/design/tables.md has the protocol.
//
// Threads: not thread-safe.
#pragma once

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <poll.h>

#include <array>
#include <cstdint>
#include <string>

namespace tusk::ports {

struct SessionKey {
  std::array<unsigned char, 32> bytes{};
  bool encrypts = false;  // Otherwise TLS ends with the handshake.
};

class Connection {
 public:
  enum class Side { kClient, kServer };
  enum class State { kWaiting, kAuthenticated, kFailed };

  // Takes over `socket`, which must not block. `server` is the address of the listening end.
  Connection(int socket, Side side, const sockaddr_in& server, const SessionKey& key);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  // Goes as far as it can without waiting.
  State ContinueHandshake();
  // What the handshake waits for.
  pollfd awaited() const { return {socket_, awaited_events_, 0}; }
  // The time that the handshake has left; 0 after its deadline.
  int MillisecondsLeft() const;
  // Whether the peer's first message was made with the key. It may still be a recording.
  bool HasValidHello() const;

  // After kAuthenticated, returns a non-blocking socket for the application's bytes, which the
  // caller owns, or -1 with errno.
  int Release();

 private:
  static SSL_CTX* NewContext();
  static unsigned ClientKey(SSL* tls, const char* hint, char* identity, unsigned identity_capacity,
                            unsigned char* key, unsigned key_capacity);
  static unsigned ServerKey(SSL* tls, const char* identity, unsigned char* key,
                            unsigned key_capacity);
  unsigned CopyKey(unsigned char* out, unsigned capacity) const;

  const SessionKey key_;
  const std::string identity_;
  const int64_t deadline_ms_;

  int socket_;
  SSL* tls_ = nullptr;
  short awaited_events_ = POLLIN;
};

}  // namespace tusk::ports
