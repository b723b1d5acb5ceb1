#include "yarnlite/resourcemanager/web/tracking_url.h"

#include <algorithm>

namespace tusk::yarnlite {
namespace {

bool TakePrefix(std::string_view* text, std::string_view prefix) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

}  // namespace

std::optional<TrackingUrl> TrackingUrl::Parse(std::string_view text) {
  const auto is_odd = [](unsigned char c) { return c <= ' ' || c > '~' || c == '@' || c == '\\'; };
  if (text == "N/A" || std::ranges::any_of(text, is_odd)) return std::nullopt;
  TrackingUrl url;
  url.https = TakePrefix(&text, "https://");
  if (!url.https) TakePrefix(&text, "http://");
  const size_t slash = std::min(text.find('/'), text.size());
  const auto server = ParseHostPort(text.substr(0, slash), url.https ? 443 : 80);
  if (!server.ok()) return std::nullopt;
  url.server = *server;
  url.path = text.substr(slash);
  while (url.path.ends_with('/')) url.path.pop_back();
  return url;
}

std::string TrackingUrl::ToString() const {
  return (https ? "https://" : "http://") + server.ToString() + path;
}

std::string TrackingUrl::BehindProxy(std::string_view location,
                                     const std::string& proxy_base) const {
  std::string_view rest = location;
  TakePrefix(&rest, "http://" + server.ToString());
  if (!rest.starts_with('/')) return std::string(location);
  // A master that knows of the proxy has put its base there already.
  if (!TakePrefix(&rest, proxy_base)) TakePrefix(&rest, path);
  return proxy_base + std::string(rest);
}

bool MayRelayTo(const SocketAddress& address, bool containers_run_here) {
  const std::string host = address.host();
  if (address.family() != AF_INET || host.starts_with("169.254.")) return false;
  return containers_run_here || !(host.starts_with("127.") || host.starts_with("0."));
}

}  // namespace tusk::yarnlite
