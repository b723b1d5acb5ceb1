// What a cluster still leaves open to strangers, and its users to each other.
#pragma once

#include "cli/commands/doctor/findings.h"
#include "client/file_system.h"
#include "common/config/configuration.h"

namespace tusk::cli {

// Looks at the keys, and at the certificate files of this machine.
void CheckSecuritySettings(const Configuration& conf, Findings* findings);
// In secure mode, names the homes that other users can enter.
void CheckHomes(const Configuration& conf, FileSystem& dfs, Findings* findings);

}  // namespace tusk::cli
