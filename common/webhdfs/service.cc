#include "common/webhdfs/service.h"

#include <re2/re2.h>

#include <utility>

#include "common/config/configuration.h"
#include "common/config/http_keys.h"
#include "common/config/webhdfs_keys.h"
#include "common/regex/linear_pattern.h"
#include "common/webhdfs/remote_exception.h"

namespace tusk::webhdfs {
namespace {

StatusOr<HttpResponse> ServeRequest(const ServiceOptions& options, const Operations& operations,
                                    const HttpRequest& http) {
  if (!options.enabled) {
    return FailedPreconditionError("WebHDFS is turned off here by " +
                                   std::string(keys::kWebHdfsEnabled.name) + ": use hdfs://");
  }
  if (http.method == "OPTIONS") {
    HttpResponse response = HttpResponse::Empty();
    response.headers.Add("Allow", "HEAD,DELETE,POST,GET,OPTIONS,PUT");
    return response;
  }
  ASSIGN_OR_RETURN(Request request, ParseRequest(http));
  if (request.user.empty()) {
    request.user = options.default_user;
  } else if (!http.user && options.user_pattern &&
             !RE2::FullMatch(request.user, *options.user_pattern)) {
    return BadParameter("user.name", "Invalid value: \"" + request.user +
                                         "\" does not belong to the domain of " +
                                         std::string(keys::kWebHdfsUserPattern.name));
  }
  if (request.doas == request.user) request.doas.clear();
  return operations(request);
}

}  // namespace

StatusOr<ServiceOptions> ServiceOptions::FromConfiguration(const Configuration& conf) {
  ServiceOptions options;
  ASSIGN_OR_RETURN(options.enabled, conf.Get(keys::kWebHdfsEnabled));
  ASSIGN_OR_RETURN(options.default_user, conf.Get(keys::kHttpStaticUser));
  ASSIGN_OR_RETURN(const std::string pattern, conf.Get(keys::kWebHdfsUserPattern));
  auto compiled = regex::CompileLinearPattern(pattern);
  if (!compiled.ok()) return compiled.status().WithContext(keys::kWebHdfsUserPattern.name);
  options.user_pattern = *std::move(compiled);
  ASSIGN_OR_RETURN(options.guard, BrowserGuard::FromConfiguration(conf));
  return options;
}

HttpHandler MakeHandler(const ServiceOptions& options, Operations operations) {
  return options.guard.Around(
      [options, operations = std::move(operations)](HttpRequest& http) {
        StatusOr<HttpResponse> response = ServeRequest(options, operations, http);
        return response.ok() ? *std::move(response) : ErrorAnswer(response.status());
      },
      ErrorAnswer);
}

void AddRoutes(HttpServer* server, const ServiceOptions& options, Operations operations) {
  server->RouteRelay("*", std::string(kPathPrefix) + "/{path*}", Access::kOwner,
                     MakeHandler(options, std::move(operations)), HttpBody::kStream);
}

HttpResponse JsonAnswer(std::string_view field, Json value) {
  return HttpResponse::Json(Json::Object({{field, std::move(value)}}).Text());
}

}  // namespace tusk::webhdfs
