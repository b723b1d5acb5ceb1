#include "yarnlite/resourcemanager/rpc/node_drain_service.h"

#include "proto/tusk/resource_manager.pb.h"

namespace tusk::yarnlite {

RpcProtocol MakeNodeDrainProtocol(ResourceManager* core) {
  using proto::resource_manager::DrainNodeRequestProto;
  using proto::resource_manager::DrainNodeResponseProto;
  RpcProtocol protocol("tusk.NodeDrainProtocol");
  protocol.Register<DrainNodeRequestProto, DrainNodeResponseProto>(
      "drainNode", [core](RpcCall& call, const auto& in, auto*) {
        return core->DrainHost(call.user(), in.host(), in.until_ms());
      });
  protocol.Allow(Access::kAdministrator, {"drainNode"});
  return protocol;
}

}  // namespace tusk::yarnlite
