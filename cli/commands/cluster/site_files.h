// The files of a cluster's conf folder, and its remembered options.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cli/commands/cluster/cluster_layout.h"
#include "common/base/status.h"
#include "common/config/config_key.h"

namespace tusk::cli {

// Whether an override sets `key` to true.
bool IsTurnedOn(const ClusterOptions& options, const BoolKey& key);

// The text of each site file by its name ("hdfs-site.xml"): what the layout says, then the
// overrides. Usable by any Hadoop client with HADOOP_CONF_DIR alone.
std::map<std::string, std::string> SiteFiles(const ClusterOptions& options);

// kInvalidArgument for an override that no daemon could take: a value out of its key's bounds, an
// unknown key of our own, a key that differs from worker to worker.
Status CheckOverrides(const ClusterOptions& options);

// Writes site files, rack table and, the first time, the cluster's secret (mode 0600). Keys that
// were added to a site file by hand stay. Call it before SaveOptions.
Status WriteConfFolder(const ClusterOptions& options);

// What an earlier `start` was given; nullopt when there was none.
StatusOr<std::optional<ClusterOptions>> LoadOptions(const std::string& dir);
Status SaveOptions(const ClusterOptions& options);

// Adds the names of this machine as tusk.tls.authority.names, if this start makes the cluster's first
// authority. They are saved with the options: browsers keep their copy when the machine's names change.
Status LimitNewAuthority(ClusterOptions* options);

// Writes a cluster's secret (mode 0600) to `path`, unless that file exists.
Status MakeSecret(const std::string& path);

// Whether the written site files make the cluster admit only its owner.
bool IsOwnerOnly(const ClusterOptions& options);
// Closes the folders of such a cluster to other accounts. Of any other, it opens those that they need.
Status SetRightsOfFolders(const ClusterOptions& options);

}  // namespace tusk::cli
