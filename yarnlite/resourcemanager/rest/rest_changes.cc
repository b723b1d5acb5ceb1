#include "yarnlite/resourcemanager/rest/rest_changes.h"

#include <utility>

#include "common/base/web_url.h"
#include "common/config/configuration.h"
#include "common/config/http_keys.h"
#include "common/config/yarn_keys.h"
#include "common/http/request_user.h"
#include "yarnlite/api/text_limits.h"
#include "yarnlite/resourcemanager/rest/rest_answers.h"
#include "yarnlite/resourcemanager/rest/submission_json.h"

namespace tusk::yarnlite {
namespace {

Status CheckMayChange(const RestChangeOptions& options, const HttpRequest& request) {
  if (!options.enabled) {
    return PermissionDeniedError("Submitting and killing by REST are off: set " +
                                 std::string(keys::kRestChangesEnabled.name) +
                                 " to true on the ResourceManager");
  }
  // A browser sends Origin with every POST and PUT, and a page cannot prevent that.
  if (request.headers.Has("Origin") || request.headers.Has("Referer")) {
    return PermissionDeniedError(
        "A web page may not submit or kill applications: call without Origin and Referer");
  }
  if (!options.guard.KnowsHost(request)) {
    return PermissionDeniedError(
        "This ResourceManager is not known as " + std::string(request.headers.Get("Host")) +
        ": use its IP address, or add the name to " + std::string(keys::kHttpAllowedHosts.name));
  }
  if (request.HasQuery("doAs"))
    return InvalidArgumentError(std::string("doAs is not supported: use ") +
                                (request.user ? "that user's token" : "user.name"));
  return CheckLength("user.name", request.Query("user.name"), kMaxNameBytes);
}

StatusOr<HttpResponse> NewApplicationByRest(ResourceManager* core, const User&, HttpRequest&) {
  return HttpResponse::Json(
      Json::Object({{"application-id", core->NewApplication().ToString()},
                    {"maximum-resource-capability", ResourceJson(core->Maximum())}})
          .Text());
}

StatusOr<HttpResponse> SubmitByRest(ResourceManager* core, const User& user, HttpRequest& request) {
  ASSIGN_OR_RETURN(ApplicationSubmission submission, ParseSubmissionJson(request.body));
  HttpResponse accepted = HttpResponse::Empty(202);
  accepted.headers.Add("Location", WebUrl(request.headers.Get("Host")) + "/ws/v1/cluster/apps/" +
                                       submission.id.ToString());
  RETURN_IF_ERROR(core->Submit(user, std::move(submission)));
  return accepted;
}

StatusOr<HttpResponse> KillByRest(ResourceManager* core, const User& user, HttpRequest& request) {
  const StatusOr<Json> body = Json::Parse(request.body);
  if (!body.ok() || body->view()["state"].String() != "KILLED") {
    return InvalidArgumentError(
        R"(Only 'KILLED' is allowed as a target state: send {"state": "KILLED"})");
  }
  ASSIGN_OR_RETURN(const ApplicationReport before, NamedApplication(*core, request));
  const Status killed =
      core->Kill(user, before.id, body->view()["diagnostics"].String(), request.peer.host())
          .status();
  if (killed.code() == Code::kPermissionDenied && !request.user && !request.HasQuery("user.name")) {
    return PermissionDeniedError(killed.message() + ": add ?user.name=NAME, or set " +
                                 std::string(keys::kHttpStaticUser.name));
  }
  RETURN_IF_ERROR(killed);
  // It may have finished first, or be forgotten already if few ended applications are kept.
  const StatusOr<ApplicationReport> after = NamedApplication(*core, request);
  return HttpResponse::Json(
      JsonNamed("state",
                ApplicationStateName(after.ok() ? after->state : ApplicationState::kKilled))
          .Text());
}

}  // namespace

StatusOr<RestChangeOptions> RestChangeOptions::FromConfiguration(const Configuration& conf,
                                                                 const std::string& web_address) {
  RestChangeOptions options;
  ASSIGN_OR_RETURN(options.enabled, conf.Get(keys::kRestChangesEnabled));
  if (!options.enabled) return options;
  ASSIGN_OR_RETURN(options.static_user, conf.Get(keys::kHttpStaticUser));
  ASSIGN_OR_RETURN(options.guard, BrowserGuard::FromConfiguration(conf, {web_address}));
  return options;
}

void AddRestChanges(HttpServer* server, ResourceManager* core, GroupMapping* groups,
                    const RestChangeOptions& options) {
  const auto add = [&](const char* method, const char* path, decltype(&KillByRest) change) {
    const auto handle = [=](HttpRequest& request) -> StatusOr<HttpResponse> {
      RETURN_IF_ERROR(CheckMayChange(options, request));
      User user = RequestUser(request, options.static_user);
      if (!request.user.has_value()) {
        user.name = ShortUserName(user.name);
        user.groups = groups->ResolveNow(user.name);
      }
      return change(core, user, request);
    };
    server->RouteRelay(method, path, Access::kOwner, RestHandler(handle));
  };
  add("POST", "/ws/v1/cluster/apps/new-application", NewApplicationByRest);
  add("POST", "/ws/v1/cluster/apps", SubmitByRest);
  add("PUT", "/ws/v1/cluster/apps/{id}/state", KillByRest);
}

}  // namespace tusk::yarnlite
