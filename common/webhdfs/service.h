// What the WebHDFS of a NameNode and that of a DataNode have in common. A request passes the guard
// against other sites, is parsed and given its user, and an error becomes Hadoop's JSON.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/http/browser_guard.h"
#include "common/http/http_server.h"
#include "common/webhdfs/request.h"

namespace tusk::webhdfs {

struct ServiceOptions {
  bool enabled = true;
  std::string default_user;
  std::shared_ptr<const re2::RE2> user_pattern;  // Null allows any name.
  BrowserGuard guard;

  // kInvalidArgument names the key.
  static StatusOr<ServiceOptions> FromConfiguration(const Configuration& conf);
};

// It may block. The request lives only during the call.
using Operations = std::function<StatusOr<HttpResponse>(const Request& request)>;

HttpHandler MakeHandler(const ServiceOptions& options, Operations operations);
// Serves all paths below /webhdfs/v1, on threads that the server's other routes do not need.
void AddRoutes(HttpServer* server, const ServiceOptions& options, Operations operations);

// The answer {"field":value}.
HttpResponse JsonAnswer(std::string_view field, Json value);

}  // namespace tusk::webhdfs
