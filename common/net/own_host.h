// Which addresses lead to this machine: where its servers listen, and what others are told.
//
// Debian writes "127.0.1.1 NAME" into /etc/hosts, so a machine's own name leads at home to an
// address that nobody else reaches. A server listens on each address that its name has here: on
// that one for programs of this machine, which look the name up, and on the one that others use.
// A name that leads to the bridge of the machine's containers is treated alike.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/net/host_port.h"
#include "common/net/socket.h"

namespace tusk {

// Those of this machine that `where` stands for, reachable ones before loopback, without repeats.
// `where.host`: a name, an IPv4 address, or several with commas between them. Blocks in the
// resolver for names.
// Fails:   kInvalidArgument for IPv6, kNotFound for an unknown name, kFailedPrecondition for names
//          that lead to other machines only.
StatusOr<std::vector<SocketAddress>> ListenAddresses(const HostPort& where);

// Listens on all of them, with the same port; port 0: one that is free on each.
StatusOr<std::vector<Listener>> ListenOnEach(const HostPort& where,
                                             const ListenOptions& options = {});

// True for "", "0.0.0.0" and "::": every address of the machine.
bool IsAnyHost(std::string_view host);

// With TUSK_WAIT_FOR_NETWORK=1, blocks until this machine has a route to `host`. At boot the network
// may come up later than a daemon, which would then listen only on loopback for good.
// Call it before the daemon has anything to close: a stop signal ends the process meanwhile.
void WaitForNetworkIfAsked(const HostPort& host);

// What a daemon tells others about where it is.
class OwnHost {
 public:
  // `name`: as configured; empty: the machine's own. When it leads to no address that others reach,
  // the way to `peer` (the master that the daemon reports to) shows one. Without either it is a
  // loopback address: nothing is opened to a network that nobody named.
  // It begins with WaitForNetworkIfAsked, for `peer` or else for `name`.
  static OwnHost Find(std::string name, const HostPort& peer = {});

  // Leads others here: the name, or the address where the name would lead them astray.
  const std::string& name() const { return name_; }
  // One IPv4 address, as text.
  const std::string& address() const { return address_; }

  // Where a server listens that is configured to be at `configured`. Any address stays any when an
  // operator `chose` it; where it is only the key's default, the server listens on the addresses
  // others know and on localhost.
  HostPort ListenAt(const HostPort& configured, bool chosen) const;

  // Where it listens when a key of its own (a "bind-host") says on which address: there. Programs
  // of this machine still come by the name, where that leads to loopback only.
  HostPort BoundTo(const std::string& bind_host, int port) const;

  // One sentence for the log when only this machine reaches the daemon though its name sounds
  // otherwise: what is wrong, and that `key` mends it. Else empty.
  std::string Warning(std::string_view key) const;

 private:
  std::string name_;
  std::string address_;
  std::string given_;              // the name that was looked up
  std::vector<std::string> here_;  // where it leads on this machine
  bool alone_ = false;             // "localhost" is meant: for one machine
};

}  // namespace tusk
