// The address at which a master says that its page is, and what the proxy may ask there.
// All of this works on text and opens no connection.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/net/host_port.h"

namespace tusk::yarnlite {

struct TrackingUrl {
  bool https = false;
  HostPort server;
  std::string path;  // It has no slash at its end, so it may be empty.

  // Takes "http://host:port/path", also without a scheme. Returns nothing for other schemes, for
  // "N/A", and for characters that do not belong into a request.
  static std::optional<TrackingUrl> Parse(std::string_view text);
  std::string ToString() const;

  // Turns the Location of a master's redirect into one for the browser: what leads to `path` on
  // `server` then leads to `proxy_base`.
  std::string BehindProxy(std::string_view location, const std::string& proxy_base) const;
};

// A master can name any address. The proxy goes only where the master's own containers could go:
// never to a link-local address, and to loopback only if containers run on this machine.
bool MayRelayTo(const SocketAddress& address, bool containers_run_here);

}  // namespace tusk::yarnlite
