#include "namenode/rpc/service_policy.h"

#include <algorithm>

#include "common/base/text.h"
#include "namenode/rpc/audit_log.h"

namespace tusk::namenode {

// A list that begins with the blank has groups only.
ServicePolicy::AccessList ServicePolicy::AccessList::Parse(std::string_view text) {
  const size_t blank = std::min(text.find(' '), text.size());
  const std::vector<std::string> users = SplitList(text.substr(0, blank));
  const std::vector<std::string> groups = SplitList(text.substr(blank));
  return {.everybody = Trim(text.substr(0, blank)) == "*" || Trim(text.substr(blank)) == "*",
          .users = {users.begin(), users.end()},
          .groups = {groups.begin(), groups.end()}};
}

// "~oozie" stands for everybody whom oozie acts for.
bool ServicePolicy::AccessList::Has(const User& user) const {
  return everybody || users.contains(user.name) ||
         (!user.real_name.empty() && users.contains("~" + user.real_name)) ||
         std::ranges::any_of(user.groups,
                             [this](const std::string& group) { return groups.contains(group); });
}

StatusOr<ServicePolicy> ServicePolicy::FromConfiguration(const Configuration& conf) {
  ServicePolicy policy;
  for (const char* const name :
       {"client", "namenode", "ha.service", "get.user.mappings", "refresh.policy",
        "refresh.user.mappings", "refresh.callqueue", "refresh.generic", "reconfiguration"}) {
    const std::string base = std::string("security.") + name + ".protocol";
    const auto read = [&](const std::string& suffix,
                          const char* fallback) -> StatusOr<std::string> {
      ASSIGN_OR_RETURN(const auto own, conf.GetRaw(base + suffix));
      ASSIGN_OR_RETURN(const auto shared,
                       conf.GetRaw("security.service.authorization.default" + suffix));
      return own.value_or(shared.value_or(fallback));
    };
    ASSIGN_OR_RETURN(const std::string allowed, read(".acl", "*"));
    ASSIGN_OR_RETURN(const std::string blocked, read(".acl.blocked", ""));
    ASSIGN_OR_RETURN(const std::string hosts, read(".hosts", "*"));
    ASSIGN_OR_RETURN(const std::string blocked_hosts, read(".hosts.blocked", ""));
    Rule& rule = policy.rules_[base + ".acl"];
    rule.allowed = AccessList::Parse(allowed);
    rule.blocked = AccessList::Parse(blocked);
    ASSIGN_OR_RETURN(rule.hosts, ProxyUsers::ParseHosts(base + ".hosts", hosts));
    ASSIGN_OR_RETURN(rule.blocked_hosts,
                     ProxyUsers::ParseHosts(base + ".hosts.blocked", blocked_hosts));
  }
  return policy;
}

Status ServicePolicy::Check(const std::string& acl_key, const RpcCall& call) const {
  const auto refuse = [&](const std::string& who, const char* why) {
    return PermissionDeniedError(
        who + " is not authorized for protocol interface " + std::string(call.protocol()) + why,
        Reason::kAuthorization);
  };
  const auto found = rules_.find(acl_key);
  const User& user = call.user();
  if (found == rules_.end() || !found->second.allowed.Has(user) ||
      found->second.blocked.Has(user)) {
    return refuse("User " + UgiText(user), ": denied by configured ACL");
  }
  const std::string& host = call.peer().host;
  if (!ProxyUsers::Includes(found->second.hosts, host) ||
      ProxyUsers::Includes(found->second.blocked_hosts, host)) {
    return refuse("Host " + host, "");
  }
  return Status::Ok();
}

}  // namespace tusk::namenode
