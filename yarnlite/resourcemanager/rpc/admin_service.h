// The queue calls of the admin port (8033). `core` and `file` outlive the server.
#pragma once

#include "common/rpc/rpc_call.h"
#include "yarnlite/resourcemanager/resource_manager.h"
#include "yarnlite/resourcemanager/rpc/queue_file.h"

namespace tusk::yarnlite {

// Hadoop's ResourceManagerAdministrationProtocol, for the active ResourceManager. Its refreshQueues
// is open to the superuser and, without secure mode, to the administrators of the root queue.
RpcProtocol MakeAdministrationProtocol(ResourceManager* core, QueueFile* file);

// Says what the file holds, so that a pair can be compared. A standby serves it too.
RpcProtocol MakeQueueFileProtocol(QueueFile* file);

}  // namespace tusk::yarnlite
