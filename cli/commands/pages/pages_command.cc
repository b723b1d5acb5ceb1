#include "cli/commands/pages/pages_command.h"

#include <cstdio>

#include "cli/web_login.h"
#include "common/base/text.h"
#include "common/config/security_keys.h"
#include "common/http/cluster_links.h"
#include "common/http/http_client.h"
#include "common/http/request_user.h"

namespace tusk::cli {
namespace {

constexpr char kPagesUsage[] =
    "Usage: tusk pages\n"
    "Prints the address of the cluster's web pages. On a secure cluster this is a link that logs\n"
    "a browser in as you. It works once, within five minutes.\n";
constexpr Duration kLoginLinkTimeout = std::chrono::seconds(10);

StatusOr<std::string> RequestLoginLink(const std::vector<HostPort>& masters,
                                       const HttpHeaders& login) {
  HttpClient http({.connect_timeout = kLoginLinkTimeout, .timeout = kLoginLinkTimeout});
  Status failure;
  for (const HostPort& master : masters) {
    const auto answer = http.Send(
        {.method = "POST", .server = master, .target = kBrowserLoginPath, .headers = login});
    if (answer.ok() && answer->status == 200) return WebUrl(master.ToString()) + answer->body;
    failure = answer.ok() ? UnavailableError(std::string(Trim(answer->body))) : answer.status();
    if (answer.ok() && answer->status == 401) break;
  }
  return failure;
}

StatusOr<std::string> PagesLink(const Configuration& conf) {
  const ClusterLinks links = ClusterLinks::ForHdfs(conf);
  std::vector<HostPort> masters = links.ResourceManagerServers();
  for (const HostPort& namenode : links.NameNodeServers()) masters.push_back(namenode);
  if (masters.empty())
    return NotFoundError("no cluster is configured: run `tusk cluster start` or `tusk login`");
  ASSIGN_OR_RETURN(const bool secure, conf.Get(keys::kSecureMode));
  if (!secure) return WebUrl(masters.front().ToString()) + "/";
  ASSIGN_OR_RETURN(const HttpHeaders login, LoginHeaders(conf));
  return RequestLoginLink(masters, login);
}

int RunPages(Invocation& invocation) {
  if (!invocation.args.empty()) {
    const std::string& word = invocation.args.front();
    const bool wants_help = word == "--help" || word == "-help" || word == "-h";
    std::fputs(kPagesUsage, wants_help ? stdout : stderr);
    return wants_help ? kExitOk : kExitUsage;
  }
  const StatusOr<std::string> link = PagesLink(invocation.conf);
  if (!link.ok()) return Fail(invocation.program, link.status());
  std::puts(link->c_str());
  return kExitOk;
}

}  // namespace

void AddPagesCommand(CommandTable* table) {
  table->Add({"pages", "prints a link to the cluster's web pages", &RunPages});
}

}  // namespace tusk::cli
