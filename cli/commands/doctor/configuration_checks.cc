#include "cli/commands/doctor/configuration_checks.h"

#include <fmt/core.h>

#include <variant>

#include "cli/commands/doctor/yarn_checks.h"
#include "client/client_options.h"
#include "common/config/core_keys.h"
#include "common/config/hdfs_keys.h"
#include "common/config/key_suffix.h"
#include "common/config/mapred_keys.h"
#include "common/config/site_protections.h"
#include "common/config/site_warnings.h"
#include "common/config/yarn_keys.h"
#include "common/net/host_port.h"

namespace tusk::cli {
namespace {

// A value of zero or less leaves the choice to the machine, and contradicts nothing.
template <class Key>
void CheckAtMost(const Configuration& conf, const Key& lower, const Key& upper,
                 Findings* findings) {
  const auto low = conf.Get(lower);
  const auto high = conf.Get(upper);
  if (!low.ok() || !high.ok() || *high <= 0 || *low <= *high) return;
  findings->Problem(
      fmt::format("{} ({}) is more than {} ({})", lower.name, *low, upper.name, *high),
      "lower the first or raise the second");
}

Status CheckNameNodes(const Configuration& conf, Findings* findings) {
  ASSIGN_OR_RETURN(const std::string uri, conf.Get(keys::kDefaultFs));
  ASSIGN_OR_RETURN(const UriParts parts, ParseUri(uri));
  if (parts.scheme != "hdfs") return Status::Ok();
  ASSIGN_OR_RETURN(const auto namenodes, client::NameNodesOf(conf, parts.authority));
  ASSIGN_OR_RETURN(const std::string listens, conf.Get(keys::kNameNodeRpcAddress));
  if (namenodes.size() != 1 || listens.empty()) return Status::Ok();
  ASSIGN_OR_RETURN(const HostPort address, ParseHostPort(listens, 8020));
  if (address.port != namenodes.front().port) {
    findings->Problem(
        fmt::format("fs.defaultFS is {}, but dfs.namenode.rpc-address is {}", uri, listens),
        "give both the same port");
  }
  return Status::Ok();
}

Status CheckContradictions(const Configuration& conf, Findings* findings) {
  CheckAtMost(conf, keys::kReplicationMin, keys::kReplication, findings);
  CheckAtMost(conf, keys::kReplication, keys::kReplicationMax, findings);
  CheckAtMost(conf, keys::kMinBlockSize, keys::kBlockSize, findings);
  CheckAtMost(conf, keys::kMinimumAllocationVcores, keys::kMaximumAllocationVcores, findings);
  for (const IntKey* asked :
       {&keys::kMinimumAllocationMb, &keys::kAmMemoryMb, &keys::kRunnerMemoryMb}) {
    CheckAtMost(conf, *asked, keys::kMaximumAllocationMb, findings);
    CheckAtMost(conf, *asked, keys::kNodeMemoryMb, findings);
  }
  ASSIGN_OR_RETURN(const auto volumes, conf.Get(keys::kDataDirs));
  ASSIGN_OR_RETURN(const int64_t tolerated, conf.Get(keys::kFailedVolumesTolerated));
  if (tolerated >= std::ssize(volumes)) {
    findings->Problem(
        fmt::format("{} is {}, but {} names only {}", keys::kFailedVolumesTolerated.name, tolerated,
                    keys::kDataDirs.name, volumes.size()),
        "tolerate fewer than there are");
  }
  RETURN_IF_ERROR(CheckProtections(conf));
  RETURN_IF_ERROR(CheckResourceManagerPair(conf, findings));
  return CheckNameNodes(conf, findings);
}

}  // namespace

bool CheckConfiguration(const Configuration& conf, Findings* findings) {
  bool readable = true;
  const auto expect = [&](const Status& status) {
    if (!status.ok()) findings->Problem(status.message(), "correct the value");
    readable &= status.ok();
  };
  for (const auto& [name, value] : conf.All()) {
    if (const KeyRef* const key = FindKey(name)) {
      expect(std::visit([&](const auto* typed) { return conf.Get(*typed).status(); }, *key));
    }
  }
  for (const SuffixedKey& suffixed : SuffixedKeys(conf)) {
    const KeyRef* const key = FindKey(suffixed.base);
    if (key == nullptr) continue;
    Configuration alone;
    alone.Set(suffixed.base, suffixed.value, suffixed.name);
    expect(std::visit([&](const auto* typed) { return alone.Get(*typed).status(); }, *key));
  }
  for (const std::string& warning : conf.warnings()) findings->Note(warning, "correct the file");
  for (const std::string& warning : SiteWarnings(conf)) findings->Note(warning, "remove the key");
  expect(CheckContradictions(conf, findings));
  return readable;
}

}  // namespace tusk::cli
