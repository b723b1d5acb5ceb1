#include "common/config/site_warnings.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace tusk {
namespace {

// Keys that an administrator counts on. Once a key is declared it no longer counts as unread, even
// if it still stands here.
struct UnreadKey {
  std::string_view name;
  std::string_view harmless;  // the value that asks for nothing we lack; Hadoop's default mostly
  std::string_view instead;   // what holds here
};
constexpr UnreadKey kUnread[] = {
    {"dfs.block.access.token.enable", "false", "whoever reaches a DataNode may read its blocks"},
    {"dfs.block.replicator.classname",
     "org.apache.hadoop.hdfs.server.blockmanagement.BlockPlacementPolicyDefault",
     "replicas are placed as by Hadoop's default policy"},
    {"dfs.blockreport.intervalMsec", "21600000",
     "DataNodes tell each change, and all they have when asked"},
    {"dfs.cluster.administrators", "", "only the superuser and its group administer"},
    {"dfs.data.transfer.protection", "", "block data is neither signed nor encrypted"},
    {"dfs.datanode.du.reserved.pct", "0", "dfs.datanode.du.reserved says in bytes what stays free"},
    {"dfs.datanode.max.locked.memory", "0", "no replica is kept in locked memory"},
    {"dfs.encrypt.data.transfer", "false", "block data is not encrypted"},
    {"dfs.ha.automatic-failover.enabled", "false", "`hdfs haadmin` says which NameNode is active"},
    {"dfs.http.policy", "HTTP_ONLY", "pages are served by HTTP only"},
    {"dfs.namenode.acls.enabled", "false", "there are no ACLs, only owner, group and mode"},
    {"dfs.namenode.hosts.provider.classname",
     "org.apache.hadoop.hdfs.server.blockmanagement.HostFileManager",
     "dfs.hosts and dfs.hosts.exclude are lists of hosts"},
    {"dfs.namenode.redundancy.considerLoad", "true",
     "busy DataNodes are avoided where others are free"},
    {"hadoop.http.authentication.type", "simple", "pages ask nobody who they are"},
    {"hadoop.rpc.protection", "authentication", "calls are neither signed nor encrypted"},
    {"hadoop.security.auth_to_local", "", "a principal's first part is the user's name"},
    {"hadoop.security.group.mapping",
     "org.apache.hadoop.security.JniBasedUnixGroupsMappingWithFallback",
     "groups are those of the operating system"},
    {"hadoop.security.impersonation.provider.class", "",
     "hadoop.proxyuser.* says who may act for others"},
    {"hadoop.security.key.provider.path", "", "there are no encryption zones"},
    {"net.topology.node.switch.mapping.impl", "org.apache.hadoop.net.ScriptBasedMapping",
     "racks come from net.topology.table.file.name and net.topology.script.file.name"},
    {"yarn.acl.enable", "false", "owner and superuser may end and look at an application"},
    {"yarn.log-aggregation-enable", "false", "logs of containers stay on their nodes"},
    {"yarn.nodemanager.container-executor.class",
     "org.apache.hadoop.yarn.server.nodemanager.DefaultContainerExecutor",
     "tusk.nodemanager.container-executor says as whom containers run"},
    {"yarn.nodemanager.health-checker.script.path", "",
     "no script is asked whether a node is healthy"},
    {"yarn.nodemanager.recovery.enabled", "false", "containers end with their NodeManager"},
    {"yarn.resourcemanager.ha.enabled", "false", "there is one ResourceManager without a standby"},
    {"yarn.resourcemanager.nodes.exclude-path", "", "every NodeManager with the secret is taken"},
    {"yarn.resourcemanager.nodes.include-path", "", "every NodeManager with the secret is taken"},
    {"yarn.resourcemanager.recovery.enabled", "false", "applications end with the ResourceManager"},
    {"yarn.resourcemanager.scheduler.class",
     "org.apache.hadoop.yarn.server.resourcemanager.scheduler.fifo.FifoScheduler",
     "applications are served in order of priority and arrival, in one queue"},
};

bool IsSwitchValue(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::tolower(c); });
  std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
  return text == "true" || text == "false";
}

}  // namespace

std::vector<std::string> SiteWarnings(const Configuration& configuration) {
  std::vector<std::string> warnings;
  for (const auto& [name, value] : configuration.All()) {
    if (const KeyRef* const key = FindKey(name); key != nullptr) {
      if (!std::holds_alternative<const BoolKey*>(*key) || IsSwitchValue(value)) continue;
      warnings.push_back(name + " = \"" + value + "\" is neither true nor false: its default, " +
                         KeyDefaultText(*key) + ", counts");
      continue;
    }
    const auto* const unread = std::ranges::find(kUnread, name, &UnreadKey::name);
    if (unread == std::end(kUnread) || value.empty() || value == unread->harmless) continue;
    warnings.push_back(name + " = \"" + value +
                       "\" has no effect: " + std::string(unread->instead));
  }
  return warnings;
}

}  // namespace tusk
