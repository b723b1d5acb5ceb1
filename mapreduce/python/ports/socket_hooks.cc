// libtusk_socket_hooks.so is preloaded into Sail, which can neither authenticate its peers nor be
// given a socket. Sail is configured with placeholder addresses, and these hooks replace the
// sockets that use them. All other sockets of the process are left alone.
//
//   bind to 225.84.0.0:PORT           gets the listener that was added for PORT
//   connect to A.B.C.D.tusk.invalid   gets an authenticated connection to A.B.C.D
//
// It does not link OpenSSL, because a preloaded copy would take the place of Python's own.
//
// Threads: the hooks are thread-safe. One thread calls the Tusk functions, before Sail starts.
// Fails:   closed. The placeholders are multicast addresses, which TCP cannot reach.
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string_view>

// The C library's function that a hook hides.
#define ORIGINAL(function) reinterpret_cast<decltype(&(function))>(::dlsym(RTLD_NEXT, #function))

namespace {

constexpr uint32_t kListenerAddress = 0xe1540000;  // 225.84.0.0
constexpr uint32_t kFirstPeerAlias = kListenerAddress + 1;
constexpr uint32_t kMaxPeers = 1 << 14;
constexpr int kMaxListeners = 2;  // Spark Connect and the driver, or one worker.
constexpr std::string_view kPeerSuffix = ".tusk.invalid";

struct Listener {
  int socket;
  ino_t inode;
  uint16_t port;
  bool is_queue;  // An acceptor's queue of descriptors, or else a listening unix socket.
};

using Connector = int (*)(const void* key, uint32_t host, uint16_t port);

Listener listeners[kMaxListeners];
std::atomic<int> listener_count;
std::atomic<uint32_t> peers[kMaxPeers];  // The address for each alias, or 0.
Connector connector;
const void* connector_key;

ino_t InodeOf(int socket) {
  struct stat status{};
  return ::fstat(socket, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

const Listener* FindListener(int socket) {
  const ino_t inode = InodeOf(socket);
  for (int i = 0; i < listener_count; ++i) {
    if (listeners[i].inode == inode) return &listeners[i];
  }
  return nullptr;
}

// An address of another family becomes 0.0.0.0.
sockaddr_in AsIpv4(const sockaddr* address, socklen_t size) {
  sockaddr_in ipv4{};
  if (address != nullptr && size >= sizeof(ipv4) && address->sa_family == AF_INET)
    std::memcpy(&ipv4, address, sizeof(ipv4));
  return ipv4;
}

// Sail rejects the address of a unix socket.
void ReportPlaceholder(uint16_t port, sockaddr* address, socklen_t* size) {
  const sockaddr_in placeholder{AF_INET, htons(port), {htonl(kListenerAddress)}};
  if (address == nullptr || *size < sizeof(placeholder)) return;
  std::memcpy(address, &placeholder, sizeof(placeholder));
  *size = sizeof(placeholder);
}

int ReplaceSocket(int socket, int replacement) {
  return ::dup3(replacement, socket, O_CLOEXEC) < 0 ? -1 : 0;
}

int Dequeue(int queue) {
  int socket = -1;
  if (::recv(queue, &socket, sizeof(socket), MSG_DONTWAIT) == 0) errno = EINVAL;
  return socket;
}

// Returns the alias of the peer in "A.B.C.D.tusk.invalid", or 0 if it cannot have one.
uint32_t AliasOf(std::string_view name) {
  name.remove_suffix(kPeerSuffix.size());
  char text[INET_ADDRSTRLEN] = {};
  name.copy(text, sizeof(text) - 1);
  in_addr parsed{};
  if (::inet_pton(AF_INET, text, &parsed) != 1) return 0;
  const uint32_t host = ntohl(parsed.s_addr);
  for (uint32_t i = 0; i < kMaxPeers; ++i) {
    uint32_t known = 0;
    if (peers[i].compare_exchange_strong(known, host) || known == host) return kFirstPeerAlias + i;
  }
  return 0;
}

}  // namespace

#pragma GCC visibility push(default)
extern "C" {

// `socket` must stay open.
void TuskHooksAddListener(int socket, uint16_t port, bool is_queue) {
  if (listener_count == kMaxListeners) return;  // Sail's bind fails then.
  listeners[listener_count] = {socket, InodeOf(socket), port, is_queue};
  ++listener_count;
}

// `function` is TuskPortsConnect, and `key` its first argument.
void TuskHooksSetConnector(Connector function, const void* key) {
  connector = function;
  connector_key = key;
}

int bind(int socket, const sockaddr* address, socklen_t size) noexcept {
  const sockaddr_in wanted = AsIpv4(address, size);
  if (ntohl(wanted.sin_addr.s_addr) != kListenerAddress)
    return ORIGINAL(bind)(socket, address, size);
  for (int i = 0; i < listener_count; ++i) {
    if (listeners[i].port == ntohs(wanted.sin_port))
      return ReplaceSocket(socket, listeners[i].socket);
  }
  errno = EADDRNOTAVAIL;
  return -1;
}

int listen(int socket, int backlog) noexcept {
  return FindListener(socket) != nullptr ? 0 : ORIGINAL(listen)(socket, backlog);
}

int getsockname(int socket, sockaddr* address, socklen_t* size) noexcept {
  const Listener* const listener = FindListener(socket);
  if (listener == nullptr) return ORIGINAL(getsockname)(socket, address, size);
  ReportPlaceholder(listener->port, address, size);
  return 0;
}

int accept4(int socket, sockaddr* address, socklen_t* size, int flags) {
  const Listener* const listener = FindListener(socket);
  if (listener == nullptr) return ORIGINAL(accept4)(socket, address, size, flags);
  ReportPlaceholder(listener->port, address, size);
  return listener->is_queue ? Dequeue(socket) : ORIGINAL(accept4)(socket, nullptr, nullptr, flags);
}

int getaddrinfo(const char* name, const char* service, const addrinfo* hints, addrinfo** found) {
  if (name == nullptr || !std::string_view(name).ends_with(kPeerSuffix))
    return ORIGINAL(getaddrinfo)(name, service, hints, found);
  const in_addr alias{htonl(AliasOf(name))};
  if (alias.s_addr == 0) return EAI_NONAME;
  char text[INET_ADDRSTRLEN];
  ::inet_ntop(AF_INET, &alias, text, sizeof(text));
  return ORIGINAL(getaddrinfo)(text, service, hints, found);
}

// It waits for the handshake even on a non-blocking socket. Sail connects to each peer only once.
int connect(int socket, const sockaddr* address, socklen_t size) {
  const sockaddr_in wanted = AsIpv4(address, size);
  const uint32_t peer = ntohl(wanted.sin_addr.s_addr) - kFirstPeerAlias;
  if (peer >= kMaxPeers || peers[peer] == 0 || connector == nullptr)
    return ORIGINAL(connect)(socket, address, size);
  const int connected = connector(connector_key, peers[peer], ntohs(wanted.sin_port));
  if (connected < 0) return -1;
  const int result = ReplaceSocket(socket, connected);
  ::close(connected);
  return result;
}

}  // extern "C"
#pragma GCC visibility pop
