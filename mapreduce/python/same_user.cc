// libtusk_same_user.so keeps other users of this machine away from a server that asks for no
// credentials. Preloaded into the server's process, it takes the place of accept and accept4.
//
// A TCP connection from this machine is handed to the server only if the socket at its other end
// belongs to the process's own user, or to one in TUSK_ALLOWED_UIDS ("0,1001") as the process was
// started with it. Connections from other machines, or other network namespaces, pass.
//
// Threads: thread-safe. It uses nothing but the C library, as any program may load it.
// Fails:   closed. A connection from this machine whose owner cannot be found is refused.
#include <dlfcn.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

constexpr int64_t kUnknownOwner = -1;

const char* allowed_uids = nullptr;

// It is copied before the program has threads, which could change the environment under a reader.
__attribute__((constructor)) void ReadAllowedUids() {
  if (const char* const list = std::getenv("TUSK_ALLOWED_UIDS")) allowed_uids = ::strdup(list);
}

bool IsAllowed(int64_t uid) {
  if (uid == ::geteuid()) return true;
  for (const char* at = allowed_uids; at != nullptr;) {
    char* end = nullptr;
    const int64_t listed = std::strtoll(at, &end, 10);
    if (end != at && (*end == ',' || *end == '\0') && listed == uid) return true;
    at = std::strchr(at, ',');
    if (at != nullptr) ++at;
  }
  return false;
}

// One end of a connection, in network byte order. An IPv4 address that is mapped into IPv6 is IPv4.
struct Endpoint {
  int family = AF_INET;
  uint32_t address[4] = {};
  uint16_t port = 0;
  uint32_t interface = 0;  // Only a link-local address has one.

  size_t address_bytes() const { return family == AF_INET ? 4 : 16; }
};

Endpoint EndpointOf(const sockaddr_storage& storage) {
  if (storage.ss_family == AF_INET) {
    sockaddr_in four{};
    std::memcpy(&four, &storage, sizeof(four));
    return {AF_INET, {four.sin_addr.s_addr}, four.sin_port};
  }
  sockaddr_in6 six{};
  std::memcpy(&six, &storage, sizeof(six));
  const uint32_t* const words = six.sin6_addr.s6_addr32;
  if (IN6_IS_ADDR_V4MAPPED(&six.sin6_addr)) return {AF_INET, {words[3]}, six.sin6_port};
  return {AF_INET6, {words[0], words[1], words[2], words[3]}, six.sin6_port, six.sin6_scope_id};
}

// Sends one request over netlink. Returns false unless the answer is of the type `expected`.
template <class Request, class Answer>
bool AskKernel(int protocol, uint16_t type, const Request& request, uint16_t expected,
               Answer* answer) {
  const int fd = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, protocol);
  if (fd < 0) return false;
  const struct {
    nlmsghdr header;
    Request body;
  } out{{sizeof(out), type, NLM_F_REQUEST}, request};
  struct {
    nlmsghdr header;
    Answer body;
  } in{};
  // The kernel answers within send. The attributes that follow the body are cut off.
  const bool answered = ::send(fd, &out, sizeof(out), 0) == sizeof(out) &&
                        ::recv(fd, &in, sizeof(in), MSG_DONTWAIT) == sizeof(in);
  ::close(fd);
  *answer = in.body;
  return answered && in.header.nlmsg_type == expected;
}

// A socket that its process has closed has no inode, and its uid may read as 0.
int64_t OwnerByNetlink(const Endpoint& peer, const Endpoint& own) {
  inet_diag_req_v2 request{.sdiag_family = static_cast<uint8_t>(peer.family),
                           .sdiag_protocol = IPPROTO_TCP,
                           .idiag_states = ~0U,
                           .id = {.idiag_sport = peer.port,
                                  .idiag_dport = own.port,
                                  .idiag_if = peer.interface,
                                  .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
  std::memcpy(request.id.idiag_src, peer.address, sizeof(peer.address));
  std::memcpy(request.id.idiag_dst, own.address, sizeof(own.address));
  inet_diag_msg found{};
  if (!AskKernel(NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, request, SOCK_DIAG_BY_FAMILY, &found))
    return kUnknownOwner;
  // If the connection has gone, the kernel answers with whoever listens on the peer's port.
  if (found.idiag_state == TCP_LISTEN || found.idiag_inode == 0) return kUnknownOwner;
  return found.idiag_uid;
}

// An endpoint as /proc/net/tcp or, with `six`, /proc/net/tcp6 writes it.
struct ProcText {
  ProcText(const Endpoint& end, bool six) {
    const uint32_t* const words = end.address;
    const uint32_t mapped[4] = {0, 0, htonl(0xffff), words[0]};
    const uint32_t* const all = end.family == AF_INET ? mapped : words;
    const unsigned port = ntohs(end.port);
    if (six) {
      std::snprintf(text, sizeof(text), "%08X%08X%08X%08X:%04X", all[0], all[1], all[2], all[3],
                    port);
    } else {
      std::snprintf(text, sizeof(text), "%08X:%04X", words[0], port);
    }
  }

  char text[40] = {};
};

int64_t OwnerInProcFile(const Endpoint& peer, const Endpoint& own, bool six) {
  FILE* const file = std::fopen(six ? "/proc/net/tcp6" : "/proc/net/tcp", "re");
  if (file == nullptr) return kUnknownOwner;
  const ProcText from(peer, six);
  const ProcText to(own, six);
  int64_t owner = kUnknownOwner;
  char line[512];
  while (owner == kUnknownOwner && std::fgets(line, sizeof(line), file) != nullptr) {
    char local[40];
    char remote[40];
    char uid[16];
    char inode[24];
    if (std::sscanf(line, "%*s %39s %39s %*s %*s %*s %*s %15s %*s %23s", local, remote, uid,
                    inode) == 4 &&
        std::strcmp(local, from.text) == 0 && std::strcmp(remote, to.text) == 0 &&
        std::strcmp(inode, "0") != 0) {
      owner = std::strtoll(uid, nullptr, 10);
    }
  }
  std::fclose(file);
  return owner;
}

int64_t OwnerByProc(const Endpoint& peer, const Endpoint& own) {
  const int64_t owner =
      peer.family == AF_INET ? OwnerInProcFile(peer, own, /*six=*/false) : kUnknownOwner;
  return owner != kUnknownOwner ? owner : OwnerInProcFile(peer, own, /*six=*/true);
}

// Returns false only if the system says that the address is none of its own.
bool MayBeBound(const Endpoint& end) {
  const int fd = ::socket(end.family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return true;
  const sockaddr_in four{.sin_family = AF_INET, .sin_addr = {end.address[0]}};
  sockaddr_in6 six{.sin6_family = AF_INET6, .sin6_scope_id = end.interface};
  std::memcpy(&six.sin6_addr, end.address, sizeof(end.address));
  const int bound = end.family == AF_INET
                        ? ::bind(fd, reinterpret_cast<const sockaddr*>(&four), sizeof(four))
                        : ::bind(fd, reinterpret_cast<const sockaddr*>(&six), sizeof(six));
  const bool foreign = bound != 0 && errno == EADDRNOTAVAIL;
  ::close(fd);
  return !foreign;
}

bool MayBeOnThisMachine(const Endpoint& peer) {
  if (!MayBeBound(peer)) return false;
  if (peer.interface != 0) return true;
  // A machine can be set to let programs bind to any address, so the route has the last word.
  struct {
    rtmsg route;
    rtattr attribute;
    uint32_t address[4];
  } request{{.rtm_family = static_cast<uint8_t>(peer.family),
             .rtm_dst_len = static_cast<uint8_t>(8 * peer.address_bytes())},
            {static_cast<uint16_t>(RTA_LENGTH(peer.address_bytes())), RTA_DST}};
  std::memcpy(request.address, peer.address, sizeof(peer.address));
  rtmsg route{};
  return !AskKernel(NETLINK_ROUTE, RTM_GETROUTE, request, RTM_NEWROUTE, &route) ||
         route.rtm_type != RTN_UNICAST;
}

bool MayPass(int connection, const sockaddr_storage& peer_address) {
  if (peer_address.ss_family != AF_INET && peer_address.ss_family != AF_INET6) return true;
  sockaddr_storage own_address{};
  socklen_t size = sizeof(own_address);
  if (::getsockname(connection, reinterpret_cast<sockaddr*>(&own_address), &size) != 0)
    return false;
  const Endpoint peer = EndpointOf(peer_address);
  const Endpoint own = EndpointOf(own_address);
  int64_t owner = OwnerByNetlink(peer, own);
  if (owner == kUnknownOwner) {
    if (!MayBeOnThisMachine(peer)) return true;
    owner = OwnerByProc(peer, own);
  }
  return owner != kUnknownOwner && IsAllowed(owner);
}

// After a refusal a blocking listener waits on, and one that does not block may fail with EAGAIN.
int AcceptAllowed(int listener, sockaddr* address, socklen_t* size, int flags) {
  const auto next = reinterpret_cast<decltype(&::accept4)>(::dlsym(RTLD_NEXT, "accept4"));
  for (;;) {
    sockaddr_storage peer{};
    socklen_t peer_size = sizeof(peer);
    const int connection = next(listener, reinterpret_cast<sockaddr*>(&peer), &peer_size, flags);
    if (connection < 0) return connection;
    if (MayPass(connection, peer)) {
      if (address != nullptr && size != nullptr) {
        std::memcpy(address, &peer, std::min(*size, peer_size));
        *size = peer_size;
      }
      return connection;
    }
    ::close(connection);
  }
}

}  // namespace

// The parameters cannot have the reserved names that the C library's header gives them.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" __attribute__((visibility("default"))) int accept4(int listener, sockaddr* address,
                                                              socklen_t* size, int flags) {
  return AcceptAllowed(listener, address, size, flags);
}

extern "C" __attribute__((visibility("default"))) int accept(int listener, sockaddr* address,
                                                             socklen_t* size) {
  return AcceptAllowed(listener, address, size, 0);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
