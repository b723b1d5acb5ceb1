#include "common/httpauth/browser_login.h"

#include "common/base/hex.h"
#include "common/base/random.h"
#include "common/http/daemon_page.h"
#include "common/http/request_user.h"
#include "common/httpauth/request_tickets.h"
#include "common/rpc/server_security.h"
#include "common/security/digest.h"

namespace tusk {

std::string LoginCodes::Issue(const std::string& user, const std::string& token_identifier) {
  constexpr size_t kCodeBytes = 16;
  std::string code = ToHex(SecureRandomBytes(kCodeBytes));
  MutexLock lock(mu_);
  RemoveExpiredLocked();
  by_user_[user] = {code, token_identifier, clock_->Now() + kLife};
  return code;
}

std::optional<std::string> LoginCodes::Redeem(std::string_view code) {
  MutexLock lock(mu_);
  RemoveExpiredLocked();
  for (auto entry = by_user_.begin(); entry != by_user_.end(); ++entry) {
    if (EqualDigests(entry->second.code, code))
      return by_user_.extract(entry).mapped().token_identifier;
  }
  return std::nullopt;
}

void LoginCodes::RemoveExpiredLocked() {
  std::erase_if(by_user_,
                [now = clock_->Now()](const auto& entry) { return entry.second.expires < now; });
}

void AddBrowserLogin(HttpServer* server, const ServerSecurity* security) {
  if (security == nullptr) return;
  const auto codes = std::make_shared<LoginCodes>(Clock::Real());
  server->Route("POST", kBrowserLoginPath, Access::kUser, [codes](HttpRequest& request) {
    const std::string code = codes->Issue(request.user->name, request.token.identifier);
    return HttpResponse::Text(200, std::string(kBrowserLoginPath) + "?code=" + code);
  });
  server->Route("GET", kBrowserLoginPath, Access::kSigned, [codes, security](HttpRequest& request) {
    const std::optional<std::string> identifier = codes->Redeem(request.Query("code"));
    if (!identifier.has_value()) {
      return ErrorPage({},
                       UnauthenticatedError(
                           "this link was used or has expired: run `tusk pages` for a new one"));
    }
    HttpResponse response = HttpResponse::Redirect("/", 302);
    response.headers.Add("Set-Cookie", LoginCookie(security->secret(), request, *identifier));
    return response;
  });
}

}  // namespace tusk
