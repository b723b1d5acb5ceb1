#include "common/net/own_host.h"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "common/base/log.h"
#include "common/base/text.h"

namespace tusk {
namespace {

constexpr int kPortAttempts = 20;

bool IsBridge(const char* interface) {
  ethtool_drvinfo info{};
  info.cmd = ETHTOOL_GDRVINFO;
  ifreq request{};
  std::strncpy(request.ifr_name, interface, IFNAMSIZ - 1);
  request.ifr_data = reinterpret_cast<char*>(&info);
  const Fd fd(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return ::ioctl(fd.get(), SIOCETHTOOL, &request) == 0 && std::strcmp(info.driver, "bridge") == 0;
}

// Whether Docker, Podman, Kubernetes, LXC or libvirt has made the interface for its guests.
bool IsForGuests(std::string_view interface) {
  constexpr std::string_view kPrefixes[] = {"docker", "podman", "cni", "lxcbr", "lxdbr", "virbr"};
  // Docker calls further networks "br-" and twelve digits of their id.
  return (interface.starts_with("br-") && interface.size() == 15) ||
         std::ranges::any_of(kPrefixes, [&](auto prefix) { return interface.starts_with(prefix); });
}

// The IPv4 address and the name of each interface that is up. Loopback's are left out.
using Interfaces = std::vector<std::pair<std::string, std::string>>;

Interfaces InterfacesUp() {
  Interfaces interfaces;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return interfaces;
  for (const ifaddrs* it = first; it != nullptr; it = it->ifa_next) {
    if (it->ifa_addr == nullptr || it->ifa_addr->sa_family != AF_INET) continue;
    if ((it->ifa_flags & IFF_UP) == 0) continue;
    const SocketAddress address(it->ifa_addr, sizeof(sockaddr_in));
    if (!IsLoopback(address)) interfaces.emplace_back(address.host(), it->ifa_name);
  }
  ::freeifaddrs(first);
  return interfaces;
}

// Returns "" for an address that none of them has.
std::string InterfaceOf(const std::string& address, const Interfaces& interfaces) {
  const auto found = std::ranges::find(interfaces, address, &Interfaces::value_type::first);
  return found == interfaces.end() ? "" : found->second;
}

// Returns the addresses at which other machines may reach this one.
std::vector<std::string> OutsideAddresses(const Interfaces& interfaces) {
  std::vector<std::string> addresses;
  for (const auto& [address, name] : interfaces) {
    if (!IsForGuests(name)) addresses.push_back(address);
  }
  return addresses;
}

// A name's addresses that this machine has. An address as text is taken as it is: whether it can be
// bound, the system says best.
StatusOr<std::vector<SocketAddress>> AddressesHere(const HostPort& where,
                                                   const Interfaces& interfaces) {
  ASSIGN_OR_RETURN(std::vector<SocketAddress> addresses, Resolve(where));
  if (SocketAddress::Parse(where.host, 0).ok()) return addresses;
  const std::string others = addresses.front().host();
  std::erase_if(addresses, [&](const SocketAddress& address) {
    return !IsLoopback(address) && InterfaceOf(address.host(), interfaces).empty();
  });
  if (!addresses.empty()) return addresses;
  return FailedPreconditionError(where.host + " leads to " + others +
                                 ", which is not an address of this machine");
}

// The address from which this machine would send to `peer`; "" when there is no way. Nothing is
// sent: a UDP socket only looks for the way.
std::string AddressTowards(const HostPort& peer) {
  std::string loopback;
  const auto targets = Resolve(peer);
  if (!targets.ok()) return {};
  for (const SocketAddress& target : *targets) {
    const Fd fd(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_in from{};
    socklen_t size = sizeof from;
    if (!fd.valid() || ::connect(fd.get(), target.raw(), target.size()) != 0 ||
        ::getsockname(fd.get(), reinterpret_cast<sockaddr*>(&from), &size) != 0) {
      continue;
    }
    const SocketAddress address(reinterpret_cast<const sockaddr*>(&from), size);
    if (!IsLoopback(address)) return address.host();
    loopback = address.host();
  }
  return loopback;
}

bool IsLoopbackText(const std::string& address) {
  const auto parsed = SocketAddress::Parse(address, 0);
  return parsed.ok() && IsLoopback(*parsed);
}

// Whoever names "localhost" or such an address wants to be alone.
bool MeansLoopback(const std::string& host) {
  return host == "localhost" || IsLoopbackText(host);
}

// Whether `host` is beyond loopback, and this machine has no route to it yet.
bool LacksNetworkFor(const HostPort& host) {
  const std::string way = AddressTowards(host);
  if (!way.empty() && !IsLoopbackText(way)) return false;
  const auto addresses = Resolve(host);
  // A name may stay unknown for good, such as that of a lost master of a pair.
  if (!addresses.ok()) return OutsideAddresses(InterfacesUp()).empty();
  return !std::ranges::all_of(*addresses, [](const SocketAddress& one) { return IsLoopback(one); });
}

// Lets the blocked stop signals end the process meanwhile: the daemon has nothing to close yet.
void SleepUnlessStopped() {
  constexpr timespec kInterval{.tv_sec = 1, .tv_nsec = 0};
  sigset_t none;
  sigemptyset(&none);
  ::ppoll(nullptr, 0, &kInterval, &none);
}

}  // namespace

void WaitForNetworkIfAsked(const HostPort& host) {
  const char* const value = std::getenv("TUSK_WAIT_FOR_NETWORK");
  const bool asked = value != nullptr && std::string_view(value) == "1";
  if (!asked || IsAnyHost(host.host) || !LacksNetworkFor(host)) return;
  LOG_WARN("waiting for the network: this machine has no route to {}", host.host);
  FlushLogs();
  while (LacksNetworkFor(host)) SleepUnlessStopped();
  LOG_INFO("the network is up");
}

bool IsAnyHost(std::string_view host) {
  return host.empty() || host == "0.0.0.0" || host == "::";
}

StatusOr<std::vector<SocketAddress>> ListenAddresses(const HostPort& where) {
  const Interfaces interfaces = InterfacesUp();
  std::vector<SocketAddress> addresses;
  Status last = InvalidArgumentError("no host to listen on");
  for (const std::string& host : SplitNonEmpty(where.host, ',')) {
    const auto found = AddressesHere({host, where.port}, interfaces);
    if (!found.ok()) last = found.status();
    if (!found.ok()) continue;
    for (const SocketAddress& address : *found) {
      if (address.IsAny()) return std::vector<SocketAddress>{address};
      const bool known = std::ranges::any_of(
          addresses, [&](const SocketAddress& other) { return other.host() == address.host(); });
      if (!known) addresses.push_back(address);
    }
  }
  if (addresses.empty()) return last;
  std::ranges::stable_partition(addresses,
                                [](const SocketAddress& address) { return !IsLoopback(address); });
  return addresses;
}

StatusOr<std::vector<Listener>> ListenOnEach(const HostPort& where, const ListenOptions& options) {
  ASSIGN_OR_RETURN(const std::vector<SocketAddress> addresses, ListenAddresses(where));
  for (int attempt = 1;; ++attempt) {
    std::vector<Listener> listeners;
    Status status;
    for (const SocketAddress& address : addresses) {
      const int port = listeners.empty() ? where.port : listeners.front().port();
      auto listener = Listener::Listen({address.host(), port}, options);
      status = listener.status();
      if (!status.ok()) break;
      listeners.push_back(std::move(listener).value());
    }
    if (status.ok()) return listeners;
    // A port that was free on the first address may be taken on the next.
    const bool again = where.port == 0 && !listeners.empty() && attempt < kPortAttempts;
    if (!again || status.code() != Code::kAlreadyExists) return status;
  }
}

OwnHost OwnHost::Find(std::string name, const HostPort& peer) {
  WaitForNetworkIfAsked(IsAnyHost(peer.host) ? HostPort{name, 0} : peer);
  OwnHost own;
  own.given_ = IsAnyHost(name) ? LocalHostName() : std::move(name);
  own.name_ = own.given_;
  own.alone_ = MeansLoopback(own.given_) || MeansLoopback(peer.host);
  const Interfaces interfaces = InterfacesUp();
  if (const auto found = AddressesHere({own.given_, 0}, interfaces); found.ok()) {
    for (const SocketAddress& address : *found) own.here_.push_back(address.host());
  }
  std::ranges::stable_partition(own.here_, [&](const std::string& address) {
    return !IsForGuests(InterfaceOf(address, interfaces));
  });
  const auto reachable = std::ranges::find_if_not(own.here_, IsLoopbackText);
  if (reachable != own.here_.end()) own.address_ = *reachable;
  // A bridge may lead to the network or only to containers. The way to the peer tells which.
  const std::string interface = InterfaceOf(own.address_, interfaces);
  const bool on_bridge = own.given_ != own.address_ && IsBridge(interface.c_str());
  if (!own.address_.empty() && !on_bridge) return own;
  std::string way;
  if (!own.alone_ && !IsAnyHost(peer.host)) {
    way = AddressTowards(peer);
    // The peer's name may not be known yet; a single address leaves no choice.
    const std::vector<std::string> outside = OutsideAddresses(interfaces);
    if (way.empty() && outside.size() == 1) way = outside.front();
  }
  if (on_bridge && IsForGuests(InterfaceOf(way, interfaces))) return own;
  if (!way.empty() && !IsLoopbackText(way)) {
    if (way != own.address_) own.name_ = own.address_ = way;
  } else if (own.here_.empty()) {
    own.name_ = own.address_ = "127.0.0.1";
  } else if (own.address_.empty()) {
    own.address_ = own.here_.front();
  }
  return own;
}

HostPort OwnHost::ListenAt(const HostPort& configured, bool chosen) const {
  if (configured.host == given_ && !here_.empty() && std::ranges::count(here_, address_) == 0) {
    return {given_ + "," + address_, configured.port};
  }
  if (chosen || !IsAnyHost(configured.host)) return configured;
  std::vector<std::string> addresses = here_;
  for (const std::string& more : {address_, std::string("127.0.0.1")}) {
    if (std::ranges::count(addresses, more) == 0) addresses.push_back(more);
  }
  std::string hosts;
  for (const std::string& address : addresses) hosts += (hosts.empty() ? "" : ",") + address;
  return {hosts, configured.port};
}

HostPort OwnHost::BoundTo(const std::string& bind_host, int port) const {
  return {bind_host + (IsLoopbackText(address_) ? "," + address_ : ""), port};
}

std::string OwnHost::Warning(std::string_view key) const {
  if (alone_) return {};
  const Interfaces interfaces = InterfacesUp();
  const bool for_guests = name_ != address_ && IsForGuests(InterfaceOf(address_, interfaces));
  const std::vector<std::string> outside = OutsideAddresses(interfaces);
  if (outside.empty() || (!IsLoopbackText(address_) && !for_guests)) return {};
  return "no other machine reaches this daemon: here, " + given_ + " leads to " + address_ +
         "; set " + std::string(key) + " to an address of this machine, such as " + outside.front();
}

}  // namespace tusk
