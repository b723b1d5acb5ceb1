#include "datanode/recovery/replica_recovery.h"

#include <algorithm>

#include "common/base/log.h"
#include "common/fault/fault_point.h"

namespace tusk::datanode {
namespace {

FAULT_POINT(kBeforeUpdate, "datanode.recovery.before_update");

// Whether the replica was finalized after the last write. Some clients append without a new
// generation stamp, so one that has just the logged stamp and length may have missed an append.
bool IsFinal(const RecoverBlock& command, const RecoveryCandidate& candidate) {
  if (candidate.info.state != ReplicaState::kFinalized) return false;
  const Block& logged = command.block.block;
  return candidate.info.block.generation_stamp > logged.generation_stamp ||
         candidate.info.block.num_bytes > logged.num_bytes ||
         std::ranges::count(command.outsider_uuids, candidate.location.id.uuid) == 0;
}

Status Dropped(const RecoverBlock& command) {
  return CancelledError("the recovery of " + BlockName(command.block) +
                        " was ordered by a NameNode that has been replaced");
}

}  // namespace

std::optional<RecoveryPlan> PlanRecovery(const RecoverBlock& command,
                                         const std::vector<RecoveryCandidate>& candidates,
                                         bool all_answered) {
  int64_t promised = command.block.block.num_bytes;
  for (const RecoveryCandidate& candidate : candidates) {
    if (candidate.info.state == ReplicaState::kRbw) {
      promised = std::max(promised, candidate.info.bytes_acked);
    }
  }
  std::optional<int64_t> longest_final, shortest_rbw;
  int64_t longest = 0;
  for (const RecoveryCandidate& candidate : candidates) {
    const int64_t length = candidate.info.block.num_bytes;
    longest = std::max(longest, length);
    if (length < promised) continue;
    if (IsFinal(command, candidate)) {
      longest_final = std::max(longest_final.value_or(length), length);
    } else if (candidate.info.state == ReplicaState::kRbw) {
      shortest_rbw = std::min(shortest_rbw.value_or(length), length);
    }
  }
  if (!longest_final && !shortest_rbw &&
      (!all_answered || (longest < promised && !command.accept_loss))) {
    return std::nullopt;
  }
  RecoveryPlan plan{.new_length = longest_final.value_or(shortest_rbw.value_or(longest))};
  for (size_t i = 0; i < candidates.size(); ++i) {
    const ReplicaRecoveryInfo& info = candidates[i].info;
    const bool is_cut = !longest_final && info.state == ReplicaState::kRbw &&
                        info.block.num_bytes > plan.new_length;
    if (is_cut || info.block.num_bytes == plan.new_length) plan.participants.push_back(i);
  }
  return plan;
}

StatusOr<BlockSynchronization> ReplicaRecovery::Run(const RecoverBlock& command,
                                                    const std::function<bool()>& dropped) {
  ASSIGN_OR_RETURN(const Answers answers, Ask(command, dropped));
  if (dropped()) return Dropped(command);
  std::optional<RecoveryPlan> plan = PlanRecovery(
      command, answers.candidates, !command.others_may_hold && answers.unreached_uuids.empty());
  BlockSynchronization outcome{.block = command.block.block,
                               .new_generation_stamp = command.recovery_id};
  if (!plan) {
    LOG_WARN("block recovery waits for a better replica block={} replicas={} unreached={}",
             BlockName(command.block), answers.candidates.size(), answers.unreached_uuids.size());
    outcome.undecided = true;
    outcome.unreached_uuids = answers.unreached_uuids;
    return outcome;
  }
  if (plan->participants.empty()) {
    outcome.delete_block = true;
    return outcome;
  }
  if (command.truncate_to > plan->new_length) {
    return FailedPreconditionError("cannot truncate to " + std::to_string(command.truncate_to) +
                                   " bytes, the replicas have " + std::to_string(plan->new_length));
  }
  if (command.truncate_to >= 0) plan->new_length = command.truncate_to;
  return Update(command, answers, *plan);
}

StatusOr<ReplicaRecovery::Answers> ReplicaRecovery::Ask(const RecoverBlock& command,
                                                        const std::function<bool()>& dropped) {
  Answers answers;
  for (size_t i = 0; i < command.locations.size(); ++i) {
    if (dropped()) return Dropped(command);
    const DatanodeInfo& location = command.locations[i];
    const int32_t port = i < command.recovery_ports.size() ? command.recovery_ports[i] : 0;
    StatusOr<std::shared_ptr<InterDatanodeProtocol>> peer = connect_(location, port);
    if (peer.ok() && command.copy_of.has_value()) {
      const Status copied =
          (*peer)->CopyReplica({command.block.pool_id, *command.copy_of}, command.block.block);
      if (!copied.ok()) {
        LOG_WARN("replica is not copied for a truncate block={} datanode={} error={}",
                 BlockName(*command.copy_of), location.id.XferAddr(), copied);
      }
    }
    StatusOr<ReplicaRecoveryInfo> info =
        peer.ok() ? (*peer)->InitReplicaRecovery(command.block, command.recovery_id.value())
                  : peer.status();
    if (info.ok()) {
      if (info->block.num_bytes == 0) continue;
      answers.candidates.push_back({location, *info});
      answers.peers.push_back(*peer);
      continue;
    }
    if (info.status().reason() == Reason::kRecoveryInProgress) return info.status();
    LOG_WARN("replica does not take part in the recovery block={} datanode={} error={}",
             BlockName(command.block), location.id.XferAddr(), info.status());
    if (info.status().reason() != Reason::kReplicaNotFound) {
      answers.unreached_uuids.push_back(location.id.uuid);
    }
  }
  return answers;
}

StatusOr<BlockSynchronization> ReplicaRecovery::Update(const RecoverBlock& command,
                                                       const Answers& answers,
                                                       const RecoveryPlan& plan) {
  const std::vector<RecoveryCandidate>& candidates = answers.candidates;
  RETURN_IF_ERROR(kBeforeUpdate.Hit());
  BlockSynchronization result;
  result.block = command.block.block;
  result.new_generation_stamp = command.recovery_id;
  result.new_length = plan.new_length;
  std::string errors;
  for (const size_t i : plan.participants) {
    const StatusOr<std::string> storage = answers.peers[i]->UpdateReplicaUnderRecovery(
        command.block, command.recovery_id.value(), plan.new_length);
    if (!storage.ok()) {
      LOG_WARN("replica lost in recovery block={} datanode={} error={}", BlockName(command.block),
               candidates[i].location.id.XferAddr(), storage.status());
      errors += (errors.empty() ? "" : "; ") + candidates[i].location.id.XferAddr() + ": " +
                storage.status().message();
      continue;
    }
    result.datanode_uuids.push_back(candidates[i].location.id.uuid);
    result.storage_uuids.push_back(*storage);
  }
  if (result.datanode_uuids.empty()) {
    return UnavailableError("Cannot recover " + BlockName(command.block) + ": " + errors);
  }
  LOG_INFO("block recovered block={} length={} recovery={} replicas={}", BlockName(command.block),
           plan.new_length, command.recovery_id.value(), result.datanode_uuids.size());
  return result;
}

}  // namespace tusk::datanode
