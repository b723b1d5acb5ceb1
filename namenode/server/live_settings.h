// The keys that `dfsadmin -reconfig namenode` changes in a running NameNode.
#pragma once

#include <memory>

#include "common/rpc/reconfigurer.h"
#include "namenode/namesystem/namesystem.h"

namespace tusk::namenode {

// `running` is the NameNode's own view of its configuration. With an empty `reload` that never changes.
std::unique_ptr<Reconfigurer> MakeReconfigurer(const Configuration& running,
                                               Reconfigurer::Reload reload, Namesystem* namesystem);

}  // namespace tusk::namenode
