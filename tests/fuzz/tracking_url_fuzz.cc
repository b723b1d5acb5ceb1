// The address that a master registers, and the redirects and pages that it answers with. Only text
// is handled here; nothing connects.
#include "common/base/check.h"
#include "tests/fuzz/fuzz_target.h"
#include "yarnlite/resourcemanager/web/gateway_links.h"
#include "yarnlite/resourcemanager/web/tracking_url.h"

namespace tusk::fuzz {

void RunTarget(const Input& input) {
  if (input.empty()) return;
  const yarnlite::GatewayLinks links{.daemons = {{"node", {"node", 4040}}}};
  const std::string& page = input.back().bytes;
  CHECK(links.RewritePage(page) == page || page.find("http://") != std::string::npos);
  IgnoreError(yarnlite::ParseDaemonTable(page).status(), "most inputs are no table");
  const auto url = yarnlite::TrackingUrl::Parse(input.front().bytes);
  if (!url.has_value()) return;
  CHECK(url->ToString().find_first_of(" \r\n") == std::string::npos);
  const std::string& location = input.back().bytes;
  CHECK(url->Below("/" + location).Target().starts_with('/'));
  const std::string moved = url->BehindProxy(location, "/proxy/a");
  CHECK(moved == location || moved.starts_with("/proxy/a"));
}

std::vector<Input> Seeds() {
  return {{{0, "http://node:4040/ui/"}, {0, "http://node:4040/ui/jobs"}},
          {{0, R"(<a href="http://node:4040/ui">)"}}};
}

}  // namespace tusk::fuzz
