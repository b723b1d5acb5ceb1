// Keeps the pages of other sites from using a browser to read or change files. Without secure mode,
// a browser inside the trusted network would otherwise do for them whatever they ask.
//
// - A request that a page of another origin makes is refused, unless CORS is configured for it.
// - Answers carry headers that forbid other pages to embed them as a script, an image or a frame.
//
// Threads: a value; thread-safe.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/http/host_check.h"
#include "common/http/http_server.h"

namespace re2 {
class RE2;
}

namespace tusk {

class Configuration;

// The gateway sends the visitor's Origin in this header.
inline constexpr char kForwardedOriginHeader[] = "X-Forwarded-Origin";

// Whether a script of another origin will read the answer to this GET, as CORS may allow.
bool IsReadByAnotherOrigin(const HttpRequest& request);

class BrowserGuard {
 public:
  // Allows no other origin.
  BrowserGuard() = default;
  static StatusOr<BrowserGuard> FromConfiguration(const Configuration& conf);

  // Returns `handler` behind the checks. It answers a browser's preflight requests itself.
  // `refuse` makes the answer to a request that is not allowed.
  HttpHandler Around(HttpHandler handler,
                     HttpResponse (*refuse)(const Status&) = HttpResponse::Error) const;
  // The same for the POST of a form, whose ticket somebody else checks. It may have the origin "null",
  // which a browser sends for our own pages if they are sandboxed or send no referrer.
  HttpHandler AroundForm(HttpHandler handler) const;

 private:
  using Patterns = std::vector<std::shared_ptr<const re2::RE2>>;

  Status CheckOrigin(const HttpRequest& request) const;
  void AddHeaders(const HttpRequest& request, bool allowed, HttpHeaders* headers) const;

  Patterns origins_;  // Empty without CORS.
  std::vector<std::string> methods_;
  std::vector<std::string> headers_;
  int64_t max_age_seconds_ = 0;
};

}  // namespace tusk
