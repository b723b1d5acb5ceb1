#include "common/base/web_url.h"

#include <atomic>

namespace tusk {
namespace {

constexpr std::string_view kHttpPrefix = "http://";
constexpr std::string_view kHttpsPrefix = "https://";

std::atomic<bool> encrypts_traffic = false;

}  // namespace

std::string WebUrl(std::string_view authority) {
  std::string url(EncryptsTraffic() ? kHttpsPrefix : kHttpPrefix);
  return url.append(authority);
}

std::string_view WithoutWebScheme(std::string_view url) {
  for (const std::string_view prefix : {kHttpPrefix, kHttpsPrefix}) {
    if (url.starts_with(prefix)) return url.substr(prefix.size());
  }
  return url;
}

bool EncryptsTraffic() {
  return encrypts_traffic;
}

void SetEncryptsTraffic(bool encrypts) {
  encrypts_traffic = encrypts;
}

}  // namespace tusk
