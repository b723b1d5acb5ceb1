#include "mapreduce/python/ports/connection.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <utility>

#include "mapreduce/python/ports/relay.h"

namespace tusk::ports {
namespace {

constexpr int kHandshakeMilliseconds = 20'000;

int64_t NowMilliseconds() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

// It names the server, so that whoever takes over the port of a dead worker cannot forward the
// handshakes that arrive there to another port of the session.
std::string KeyIdentity(const sockaddr_in& server, bool encrypts) {
  char host[INET_ADDRSTRLEN] = {};
  ::inet_ntop(AF_INET, &server.sin_addr, host, sizeof(host));
  const std::string mode = encrypts ? "encrypted " : "plain ";
  return mode + host + ":" + std::to_string(ntohs(server.sin_port));
}

}  // namespace

Connection::Connection(int socket, Side side, const sockaddr_in& server, const SessionKey& key)
    : key_(key),
      identity_(KeyIdentity(server, key.encrypts)),
      deadline_ms_(NowMilliseconds() + kHandshakeMilliseconds),
      socket_(socket) {
  const int on = 1;
  ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  ::setsockopt(socket_, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
  static SSL_CTX* const context = NewContext();
  tls_ = SSL_new(context);
  if (tls_ == nullptr) return;
  SSL_set_fd(tls_, socket_);
  SSL_set_app_data(tls_, this);
  if (side == Side::kClient) {
    SSL_set_verify(tls_, SSL_VERIFY_PEER, nullptr);  // No certificate is trusted.
    SSL_set_connect_state(tls_);
  } else {
    SSL_set_accept_state(tls_);
  }
}

Connection::~Connection() {
  SSL_free(tls_);
  if (socket_ >= 0) ::close(socket_);
}

SSL_CTX* Connection::NewContext() {
  SSL_CTX* const context = SSL_CTX_new(TLS_method());
  if (context == nullptr) return nullptr;
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256");
  SSL_CTX_set_num_tickets(context, 0);  // A ticket would arrive among the unencrypted bytes.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_psk_client_callback(context, ClientKey);
  SSL_CTX_set_psk_server_callback(context, ServerKey);
  SSL_CTX_clear_options(context, SSL_OP_ENABLE_KTLS);  // The kernel would go on encrypting.
  return context;
}

unsigned Connection::ClientKey(SSL* tls, const char* /*hint*/, char* identity,
                               unsigned identity_capacity, unsigned char* key,
                               unsigned key_capacity) {
  const auto* const self = static_cast<const Connection*>(SSL_get_app_data(tls));
  std::snprintf(identity, identity_capacity, "%s", self->identity_.c_str());
  return self->CopyKey(key, key_capacity);
}

unsigned Connection::ServerKey(SSL* tls, const char* identity, unsigned char* key,
                               unsigned key_capacity) {
  const auto* const self = static_cast<const Connection*>(SSL_get_app_data(tls));
  if (identity == nullptr || self->identity_ != identity) return 0;
  return self->CopyKey(key, key_capacity);
}

unsigned Connection::CopyKey(unsigned char* out, unsigned capacity) const {
  if (capacity < key_.bytes.size()) return 0;
  std::memcpy(out, key_.bytes.data(), key_.bytes.size());
  return key_.bytes.size();
}

Connection::State Connection::ContinueHandshake() {
  if (tls_ == nullptr) return State::kFailed;
  ERR_clear_error();
  const int result = SSL_do_handshake(tls_);
  if (result == 1) return HasValidHello() ? State::kAuthenticated : State::kFailed;
  awaited_events_ = EventsToRetry(tls_, result);
  return awaited_events_ != 0 && MillisecondsLeft() > 0 ? State::kWaiting : State::kFailed;
}

int Connection::MillisecondsLeft() const {
  return static_cast<int>(std::max<int64_t>(deadline_ms_ - NowMilliseconds(), 0));
}

bool Connection::HasValidHello() const {
  return tls_ != nullptr && SSL_session_reused(tls_) == 1;
}

int Connection::Release() {
  const int socket = std::exchange(socket_, -1);
  if (!key_.encrypts) return socket;  // OpenSSL has read nothing beyond the handshake.
  return StartRelay(std::exchange(tls_, nullptr));
}

}  // namespace tusk::ports
