#include "common/net/socket_owner.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "common/net/socket.h"

namespace tusk {

std::optional<uid_t> PeerSocketOwner(const SocketAddress& peer, const SocketAddress& local) {
  if (peer.family() != AF_INET || local.family() != AF_INET) return std::nullopt;
  const auto* const from = reinterpret_cast<const sockaddr_in*>(peer.raw());
  const auto* const to = reinterpret_cast<const sockaddr_in*>(local.raw());
  const inet_diag_sockid wanted{.idiag_sport = from->sin_port,
                                .idiag_dport = to->sin_port,
                                .idiag_src = {from->sin_addr.s_addr},
                                .idiag_dst = {to->sin_addr.s_addr},
                                .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  const struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{
      {sizeof(request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST},
      {.sdiag_family = AF_INET, .sdiag_protocol = IPPROTO_TCP, .idiag_states = ~0U, .id = wanted}};
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } answer{};

  // The kernel answers during the send.
  const Fd kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (::send(kernel.get(), &request, sizeof(request), 0) != sizeof(request)) return std::nullopt;
  if (::recv(kernel.get(), &answer, sizeof(answer), MSG_DONTWAIT) != sizeof(answer))
    return std::nullopt;
  if (answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
  // A closed socket seems to be root's, and in place of a missing one the kernel describes a listener.
  if (answer.body.idiag_state != TCP_ESTABLISHED) return std::nullopt;
  return answer.body.idiag_uid;
}

}  // namespace tusk
