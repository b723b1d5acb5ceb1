// Whether daemons can start and be reached on this machine: their ports, names and folders.
//
// Threads: calls block in the resolver and on connections to this machine.
#pragma once

#include "cli/commands/cluster/cluster_layout.h"
#include "cli/commands/doctor/findings.h"
#include "common/config/configuration.h"

namespace tusk::cli {

// Returns "namenode", "datanode" and so on.
std::vector<std::string> DaemonNames();

// Looks at what `daemons`, some of DaemonNames(), need here, whether they run already or not.
Status CheckDaemons(const std::vector<std::string>& daemons, const Configuration& conf,
                    Findings* findings);

// The same for a cluster of `tusk cluster start`; without a folder, for one that is yet to be made.
void CheckLocalCluster(const ClusterOptions& options, Findings* findings);

}  // namespace tusk::cli
