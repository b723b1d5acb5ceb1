#include "common/config/site_warnings.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "common/base/text.h"
#include "common/config/key_suffix.h"
#include "common/config/site_protections.h"

namespace tusk {
namespace {

// Keys that an administrator counts on, other than those of site_protections.cc. Once a key is
// declared it no longer counts as unread, even if it still stands here.
struct UnreadKey {
  std::string_view name;
  std::string_view harmless;  // the value that asks for nothing we lack; Hadoop's default mostly
  std::string_view instead;   // what holds here
};
constexpr UnreadKey kUnread[] = {
    {"dfs.block.replicator.classname",
     "org.apache.hadoop.hdfs.server.blockmanagement.BlockPlacementPolicyDefault",
     "replicas are placed as by Hadoop's default policy"},
    {"dfs.blockreport.intervalMsec", "21600000",
     "DataNodes report each change, and send a full report on request"},
    {"dfs.cluster.administrators", "", "only the superuser and its group administer"},
    {"dfs.datanode.du.reserved.pct", "0", "dfs.datanode.du.reserved says in bytes what stays free"},
    {"dfs.datanode.max.locked.memory", "0", "no replica is kept in locked memory"},
    {"dfs.ha.automatic-failover.enabled", "false",
     "a standby takes over by itself, without ZooKeeper. Remove it, or Hadoop's own haadmin "
     "refuses "
     "to change roles and calls a failover controller that is not there"},
    {"dfs.namenode.checkpoint.dir", "",
     "there is no SecondaryNameNode; for a copy of the namespace, list a second directory in "
     "dfs.namenode.name.dir"},
    {"dfs.namenode.lifeline.rpc-address", "", "DataNodes report to tusk.namenode.link.address"},
    {"dfs.namenode.name.dir.restore", "false",
     "a name directory that has failed is filled again at the next start"},
    {"dfs.namenode.redundancy.considerLoad", "true",
     "busy DataNodes are avoided where others are free"},
    {"dfs.namenode.servicerpc-address", "",
     "nothing listens there. Remove it, or Hadoop's own haadmin calls that port in place of "
     "dfs.namenode.rpc-address"},
    {"hadoop.security.auth_to_local", "", "a principal's first part is the user's name"},
    {"hadoop.security.key.provider.path", "", "there are no encryption zones"},
    {"yarn.log-aggregation-enable", "false", "logs of containers stay on their nodes"},
    {"yarn.nodemanager.health-checker.script.path", "",
     "no script is asked whether a node is healthy"},
    {"yarn.resourcemanager.nodes.exclude-path", "", "every NodeManager with the secret is taken"},
    {"yarn.resourcemanager.recovery.enabled", "true", "applications always outlast a restart"},
    {"yarn.resourcemanager.store.class", "",
     "the state is in tusk.resourcemanager.state.dir, or on the JournalNodes for a pair"},
    {"yarn.resourcemanager.scheduler.class",
     "org.apache.hadoop.yarn.server.resourcemanager.scheduler.capacity.CapacityScheduler",
     "users share the cluster fairly, in the queues of capacity-scheduler.xml"},
};

bool IsSwitchValue(std::string text) {
  text = ToLower(text);
  std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
  return text == "true" || text == "false";
}

// Only NameNodes look at suffixes, which is enough for keys that begin so.
constexpr std::string_view kReadByNamenodes[] = {
    "dfs.hosts",      "dfs.ls.limit",      "dfs.namenode.",       "dfs.permissions.",
    "dfs.protected.", "dfs.reformat.",     "dfs.replication.max", "fs.protected.",
    "fs.trash.",      "hadoop.proxyuser.", "net.topology.",       "tusk.namenode."};
// Others find a NameNode by these, and read them only with the NameNode's id.
constexpr std::string_view kAddresses[] = {"dfs.namenode.http-address", "dfs.namenode.rpc-address",
                                           "tusk.namenode.link.address"};

// What is wrong with `value` for the key `name`, as the end of a sentence. Empty: nothing.
std::string ValueWarning(const std::string& name, const std::string& value) {
  if (const KeyRef* const key = FindKey(name); key != nullptr) {
    if (!std::holds_alternative<const BoolKey*>(*key) || IsSwitchValue(value)) return "";
    return "is neither true nor false: its default, " + KeyDefaultText(*key) + ", counts";
  }
  const auto* const unread = std::ranges::find(kUnread, name, &UnreadKey::name);
  if (unread == std::end(kUnread) || value.empty() || value == unread->harmless) return "";
  return "has no effect: " + std::string(unread->instead);
}

// The same for a key with a suffix.
std::string SuffixWarning(const SuffixedKey& key) {
  if (key.base == "dfs.client.failover.proxy.provider") return "";  // Java's clients need it.
  const bool declared = FindKey(key.base) != nullptr;
  const bool unread = std::ranges::count(kUnread, key.base, &UnreadKey::name) > 0;
  if (std::string warning = ValueWarning(key.base, key.value);
      !warning.empty() || (unread && !declared)) {
    return warning;
  }
  if (!declared && !key.base.starts_with("hadoop.proxyuser.")) {
    return "has no effect: Tusk does not read " + key.base;
  }
  if (!key.names_a_namenode) {
    return "has no effect: dfs.ha.namenodes." + key.nameservice + " lists no NameNode" +
           (key.namenode.empty() ? "" : " " + key.namenode);
  }
  if (key.base == "dfs.nameservices" || key.base == "dfs.ha.namenode.id" ||
      key.base.starts_with("dfs.journalnode.") || key.base.starts_with("dfs.datanode.")) {
    return "has no effect: " + key.base + " is read only without a suffix";
  }
  if (key.namenode.empty() && std::ranges::count(kAddresses, key.base) > 0) {
    return "is not seen by those who call a NameNode: add each NameNode's id to the key";
  }
  const auto begins = [&](std::string_view prefix) { return key.base.starts_with(prefix); };
  if (std::ranges::any_of(kReadByNamenodes, begins)) return "";
  return "has an effect on NameNodes at most: all other programs read " + key.base;
}

}  // namespace

std::vector<std::string> SiteWarnings(const Configuration& configuration) {
  std::vector<std::string> warnings;
  const std::vector<SuffixedKey> suffixed = SuffixedKeys(configuration);
  for (const auto& [name, value] : configuration.All()) {
    const auto key = std::ranges::find(suffixed, name, &SuffixedKey::name);
    if (key != suffixed.end() && IsProtectionInEffect(configuration, key->base)) continue;
    const std::string warning =
        key == suffixed.end() ? ValueWarning(name, value) : SuffixWarning(*key);
    if (!warning.empty()) warnings.push_back(name + " = \"" + value + "\" " + warning);
  }
  return warnings;
}

}  // namespace tusk
