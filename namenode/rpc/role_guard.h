// What a NameNode answers while it is not active, by Hadoop's categories of operations: calls about
// the NameNode itself and its DataNodes as ever, all others with StandbyException.
#pragma once

#include "common/concurrent/executor.h"
#include "common/rpc/rpc_call.h"

namespace tusk::namenode {

class HaRole;

// Puts itself before the methods that `protocol` has by now. A call that only an active NameNode
// answers is held until it is clear which one is (HaRole::Admit). When it is this one, the call
// runs on `executor`. Both outlive the server. A call that may change something is refused once a later
// copy of it has run (RepeatedCalls).
void GuardByRole(HaRole* role, Executor* executor, RpcProtocol* protocol);

}  // namespace tusk::namenode
