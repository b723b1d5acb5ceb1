#include "namenode/rpc/namenode_protocol.h"

#include "common/base/installation.h"
#include "proto/hadoop/namenode.pb.h"

namespace tusk::namenode {

CallTable NamenodeProtocolCalls(const NamespaceInfo& info) {
  namespace wire = proto::namenode_protocol;
  CallTable table("org.apache.hadoop.hdfs.server.protocol.NamenodeProtocol",
                  "security.namenode.protocol.acl");
  table.Add<wire::VersionRequestProto, wire::VersionResponseProto>(
      {"versionRequest", CallKind::kUnchecked}, [info](const Caller&, const auto&, auto* out) {
        wire::NamespaceInfoProto* const about = out->mutable_info();
        about->set_buildversion(InstalledVersion());
        about->set_softwareversion(InstalledVersion());
        about->set_unused(0);
        about->set_blockpoolid(info.block_pool_id);
        wire::StorageInfoProto* const storage = about->mutable_storageinfo();
        storage->set_layoutversion(static_cast<uint32_t>(info.layout_version));
        storage->set_namespceid(static_cast<uint32_t>(info.namespace_id));
        storage->set_clusterid(info.cluster_id);
        storage->set_ctime(static_cast<uint64_t>(info.creation_time_ms));
        return Status::Ok();
      });
  table.Allow(Access::kUser, {"versionRequest"});
  return table;
}

}  // namespace tusk::namenode
