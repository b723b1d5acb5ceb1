#include "datanode/rpc/client_datanode_service.h"

#include "common/base/log.h"
#include "proto/hadoop/client_datanode.pb.h"
#include "proto/hadoop/reconfiguration.pb.h"

namespace tusk::datanode {
namespace {
namespace pb = ::tusk::proto::hdfs;
constexpr char kProtocolName[] = "org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol";
}  // namespace

ClientDatanodeService::ClientDatanodeService(ReplicaStore* store, const Clock* clock,
                                             ClientDatanodeOptions options,
                                             DatanodeControls controls)
    : store_(store),
      clock_(clock),
      options_(std::move(options)),
      controls_(std::move(controls)),
      started_(clock->Now()) {}

RpcProtocol ClientDatanodeService::Protocol() {
  RpcProtocol protocol(kProtocolName);
  protocol
      .Register<pb::GetReplicaVisibleLengthRequestProto, pb::GetReplicaVisibleLengthResponseProto>(
          "getReplicaVisibleLength", [this](RpcCall& call, const auto& in, auto* out) -> Status {
            if (store_->identity().block_pool_id.empty()) {
              return UnavailableError("this DataNode has not registered yet", Reason::kRetriable);
            }
            const ExtendedBlock block{
                in.block().poolid(),
                {BlockId(static_cast<int64_t>(in.block().blockid())),
                 GenerationStamp(static_cast<int64_t>(in.block().generationstamp())),
                 static_cast<int64_t>(in.block().numbytes())}};
            RETURN_IF_ERROR(CheckBlockToken(call, block));
            ASSIGN_OR_RETURN(const int64_t length, store_->VisibleLength(block));
            out->set_length(static_cast<uint64_t>(length));
            return Status::Ok();
          });
  protocol.Register<pb::GetDatanodeInfoRequestProto, pb::GetDatanodeInfoResponseProto>(
      "getDatanodeInfo", [this](RpcCall&, const auto&, auto* out) {
        auto* info = out->mutable_localinfo();
        info->set_softwareversion(options_.software_version);
        info->set_configversion(options_.config_version);
        info->set_uptime(static_cast<uint64_t>(ToSeconds(clock_->Now() - started_)));
        return Status::Ok();
      });
  protocol.Register<pb::GetVolumeReportRequestProto, pb::GetVolumeReportResponseProto>(
      "getVolumeReport",
      [this](RpcCall&, const auto&, auto* out) {
        const DiskBalancerStatus balancer = controls_.disk_balancer->status();
        auto* balance = out->mutable_tusk_balance();
        balance->set_done(balancer.done);
        balance->set_summary(balancer.summary);
        balance->set_bytes_to_move(balancer.bytes_to_move);
        for (const VolumeReport& volume : store_->VolumeReports()) {
          balance->add_state(std::string(volume.state));
          balance->add_capacity(volume.space.capacity_bytes);
          auto* info = out->add_volumeinfo();
          info->set_path(volume.dir);
          info->set_storagetype(static_cast<pb::StorageTypeProto>(volume.type));
          info->set_usedspace(static_cast<uint64_t>(volume.space.dfs_used_bytes));
          info->set_freespace(static_cast<uint64_t>(volume.space.remaining_bytes));
          info->set_reservedspace(static_cast<uint64_t>(volume.reserved_bytes));
          info->set_reservedspaceforreplicas(static_cast<uint64_t>(volume.promised_bytes));
          info->set_numblocks(static_cast<uint64_t>(volume.replicas));
        }
        return Status::Ok();
      },
      RpcRun::kSlow);
  protocol.Register<pb::TriggerBlockReportRequestProto, pb::TriggerBlockReportResponseProto>(
      "triggerBlockReport", [this](RpcCall&, const auto& in, auto*) {
        // Increments travel at once anyway.
        if (!in.incremental()) controls_.full_report();
        return Status::Ok();
      });
  protocol.Register<pb::GetBalancerBandwidthRequestProto, pb::GetBalancerBandwidthResponseProto>(
      "getBalancerBandwidth", [this](RpcCall&, const auto&, auto* out) {
        out->set_bandwidth(static_cast<uint64_t>(options_.balancer_bandwidth()));
        return Status::Ok();
      });
  AddAdministration(&protocol);
  protocol.Allow(Access::kSigned, {"getReplicaVisibleLength"});
  protocol.Allow(Access::kUser, {"getDatanodeInfo", "getBalancerBandwidth"});
  protocol.Allow(Access::kAdministrator,
                 {"getVolumeReport", "triggerBlockReport", "shutdownDatanode", "evictWriters",
                  "refreshNamenodes", "deleteBlockPool", "startReconfiguration",
                  "getReconfigurationStatus", "listReconfigurableProperties"});
  protocol.WrapHandlers([this](const RpcProtocol::Method& method) -> RpcProtocol::Handler {
    if (OpenMethods().contains(method.name)) return method.handler;
    return [this, run = method.handler](const std::shared_ptr<RpcCall>& call) {
      Status allowed = CheckSuperuser(call->user());
      if (allowed.ok()) return run(call);
      call->Finish(std::move(allowed));
    };
  });
  return protocol;
}

std::set<std::string, std::less<>> ClientDatanodeService::OpenMethods() {
  return {"getReplicaVisibleLength", "getDatanodeInfo", "getBalancerBandwidth"};
}

Status ClientDatanodeService::CheckSuperuser(const User& user) const {
  const Superusers& allowed = options_.superusers;
  if (allowed.everybody || (!user.name.empty() && user.name == allowed.user) ||
      user.IsIn(allowed.group)) {
    return Status::Ok();
  }
  return PermissionDeniedError("Permission denied.", Reason::kAccessControl);
}

Status ClientDatanodeService::CheckBlockToken(const RpcCall& call, ExtendedBlock block) const {
  if (options_.block_tokens == nullptr) return Status::Ok();
  // An identifier that parses as a block token was verified as one.
  ASSIGN_OR_RETURN(const BlockClaims claims, ParseBlockClaims(call.peer().token_identifier));
  if (claims.block == kAnyBlocksLength) block.block.id = kAnyBlocksLength;
  return options_.block_tokens->CheckClaims(claims, block, BlockAccess::kRead);
}

void ClientDatanodeService::AddAdministration(RpcProtocol* protocol) {
  // Messages without fields are all alike on the wire.
  using None = pb::EvictWritersRequestProto;
  protocol->Register<pb::ShutdownDatanodeRequestProto, None>(
      "shutdownDatanode", [this](RpcCall& call, const auto& in, None*) {
        if (shutting_down_.exchange(true)) {
          return FailedPreconditionError("Shutdown already in progress.");
        }
        LOG_INFO("shutdown requested by={} upgrade={}", call.user().name, in.forupgrade());
        controls_.shut_down();
        return Status::Ok();
      });
  protocol->Register<None, None>("evictWriters", [this](RpcCall& call, const None&, None*) {
    const size_t evicted = controls_.evict_writers();
    LOG_INFO("writers evicted by={} writers={}", call.user().name, evicted);
    return Status::Ok();
  });
  protocol->Register<None, None>(
      "refreshNamenodes",
      [this](RpcCall&, const None&, None*) { return controls_.refresh_namenodes(); },
      RpcRun::kSlow);
  // A DataNode holds one block pool, and serves it as long as it runs. Of any other there is nothing
  // to delete, which is no error in Hadoop either.
  protocol->Register<pb::DeleteBlockPoolRequestProto, None>(
      "deleteBlockPool", [this](RpcCall&, const auto& in, None*) {
        if (in.blockpool() != store_->identity().block_pool_id) return Status::Ok();
        return FailedPreconditionError(
            "The block pool is still running. First do a refreshNamenodes to shutdown the block "
            "pool service");
      });
  Reconfigurer* const reconfigurer = controls_.reconfigurer;
  protocol->Register<None, None>(
      "startReconfiguration",
      [reconfigurer](RpcCall&, const None&, None*) { return reconfigurer->Start(); },
      RpcRun::kSlow);
  protocol->Register<None, pb::GetReconfigurationStatusResponseProto>(
      "getReconfigurationStatus", [reconfigurer](RpcCall&, const None&, auto* out) {
        reconfigurer->PutStatus(out);
        return Status::Ok();
      });
  protocol->Register<None, pb::ListReconfigurablePropertiesResponseProto>(
      "listReconfigurableProperties", [reconfigurer](RpcCall&, const None&, auto* out) {
        reconfigurer->PutKeys(out);
        return Status::Ok();
      });
}

TokenVerifier BlockOrUserTokens(const BlockTokens* block_tokens, const ServerSecurity* security) {
  return [=](std::string_view identifier) -> StatusOr<TokenIdentity> {
    const StatusOr<BlockClaims> claims = ParseBlockClaims(identifier);
    if (!claims.ok()) return security->Identify(identifier);
    return TokenIdentity{.user = claims->user,
                         .password = block_tokens->Password(*claims, identifier),
                         .check_validity = [=] { return block_tokens->CheckExpiry(*claims); }};
  };
}

}  // namespace tusk::datanode
