// Which Unix user is at the other end of a TCP connection within this machine.
#pragma once

#include <sys/types.h>

#include <optional>

#include "common/net/host_port.h"

namespace tusk {

// Empty for a peer on another machine or in another network namespace, and for one that has closed.
std::optional<uid_t> PeerSocketOwner(const SocketAddress& peer, const SocketAddress& local);

// Opens the descriptor that PeerSocketOwner keeps, so that it also works once the process has run out.
void PrepareSocketOwners();

}  // namespace tusk
