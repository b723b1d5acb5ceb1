// `dfsadmin -rollingUpgrade`. Prepare writes a backup of the namespace to roll back to, and logs that
// an upgrade is in progress. Finalize ends that and removes the backup.
//
// On disk: fsimage_rollback in the name directory of the NameNode that was active at the prepare. It
//          is a backup as `-fetchImage` gives it, taken before the upgrade was logged.
#pragma once

#include <string>

#include "common/protocol/datanode_protocol.h"
#include "namenode/namesystem/namesystem.h"
#include "namenode/rpc/call_table.h"

namespace tusk::namenode {

// Adds rollingUpgrade to ClientProtocol's table.
void AddRollingUpgrade(Namesystem* namesystem, const NamespaceInfo& info,
                       const std::string& name_dir, CallTable* table);

}  // namespace tusk::namenode
