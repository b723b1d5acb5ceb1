// What DataNodes say: registrations, events, full reports, failures.
#include <algorithm>
#include <span>
#include <unordered_set>

#include "common/base/log.h"
#include "namenode/blocks/block_manager.h"

namespace tusk::namenode {
namespace {

constexpr char kStillBad[] = "found by its datanode earlier";
// A long report gives the lock up after so many replicas.
constexpr size_t kReplicasPerSlice = 2000;

// A DataNode's blocks are scattered over the whole map. Their memory is asked for a few replicas
// ahead: much further, and the processor would forget where their pages are before it uses them.
void PrefetchAhead(std::span<const ReportedReplica> rest, const ReplicaMap& replicas,
                   const ReportState& reports) {
  constexpr size_t kAhead = 8;
  if (rest.size() <= 2 * kAhead) return;
  replicas.PrefetchSlot(rest[2 * kAhead].block.id);
  reports.Prefetch(replicas.PrefetchRecord(rest[kAhead].block.id));
}

}  // namespace

void BlockManager::TakeStoragesLocked(NodeIndex node, const std::vector<StorageReport>& storages) {
  for (const StorageReport& report : storages) {
    const StorageIndex storage = replicas_.StorageOf(node, report.storage_uuid, report.type);
    replicas_.SetType(storage, report.type);
    if (!report.failed) continue;
    for (const RecordIndex index : replicas_.BlocksOn(storage)) RemoveReplicaLocked(index, storage);
  }
}

// ---- registration, heartbeat, loss -------------------------------------------------------------

RegistrationAccepted BlockManager::Register(const DatanodeRegistration& registration,
                                            const std::string& rack, BlockEffects* effects,
                                            bool leaving) {
  const DatanodeManager::Registered registered = datanodes_->Register(registration, rack);
  if (!registered.replaced.empty()) Lost(registered.replaced);
  RegistrationAccepted accepted;
  bool review = false;
  {
    MutexLock lock(mu_);
    NodeState& node = nodes_[registered.node];
    node.uuid = registration.id.uuid;
    const bool moved = std::exchange(node.rack, rack) != rack;
    node.given_up = node.retired_while_away = false;
    for (auto& [block, pipeline] : replicas_.pipelines()) {
      std::erase(pipeline.recovery.given_up, registered.node);
    }
    node.repairs = registration.repairs_replicas;
    const bool was_dead = !node.alive;
    // Back before its old connection was seen to be broken: what was on its way there is lost.
    if (node.connected) ReleaseWorkOfLocked(registered.node, effects);
    node.alive = node.connected = true;
    node.replicas_kept = false;
    node.stopped_until_ms = 0;
    TakeStoragesLocked(registered.node, registration.storages);
    const bool anew = node.reports.Begin(registration.incarnation);
    if (was_dead) node.reports.ForgetReport();  // its replicas were taken out of the map
    if (anew) node.epoch = 0;
    if (anew || was_dead) {              // the full report finds again
      early_.DropNode(registered.node);  // what is to wait
      held_.DropNode(registered.node);   // what is to stay
    }
    if (anew) {
      work_.deletions().Clear(registered.node);  // and what is to go, now or when it is closed
      for (auto& [block, pipeline] : replicas_.pipelines()) {
        std::erase(pipeline.dropped, registered.node);
      }
    } else {
      work_.deletions().Requeue(registered.node);  // The old connection may have lost them.
    }
    // One that was emptied before is looked at again: its full report may show something new.
    const bool emptied = leaving && !anew && node.admin == AdminState::kDecommissioned;
    if (!emptied) {
      review = admin_.SetAdminLocked(registered.node,
                                     leaving ? AdminState::kDecommissionInProgress
                                             : admin_.ServiceStateLocked(registered.node));
    }
    accepted.last_event_taken = node.reports.last_event();
    accepted.need_full_report = !node.reports.reported();
    if (!accepted.need_full_report) {
      datanodes_->MarkReported(registered.node);
    }
    if (moved) CountRacksLocked();
    CheckSafeModeLocked(effects);
  }
  if (review) admin_.ReviewReplicasOf(registered.node);
  Kick();
  accepted.heartbeat_interval_ms = ToMillis(datanodes_->options().heartbeat_interval);
  if (registered.remember) {
    effects->push_back(
        {.kind = BlockEffect::Kind::kDatanodeRegistered, .datanode = registration.id});
  }
  return accepted;
}

void BlockManager::SetRack(const std::string& uuid, const std::string& rack) {
  const NodeIndex node = datanodes_->IndexOf(uuid);
  if (node == kNoNode) return;
  MutexLock lock(mu_);
  if (std::exchange(nodes_[node].rack, rack) == rack) return;
  LOG_INFO("datanode is in another rack uuid={} rack={}", uuid, rack);
  datanodes_->SetRack(node, rack);
  CountRacksLocked();
  work_.ReviewAll();
}

// Dead DataNodes count too: the loss of a rack does not make a cluster one of a single rack.
void BlockManager::CountRacksLocked() {
  const std::string* first = nullptr;
  bool several = false;
  for (NodeIndex node = 0; node < nodes_.size() && !several; ++node) {
    const std::string& rack = nodes_[node].rack;
    if (rack.empty()) continue;  // It has never registered.
    if (first == nullptr) first = &rack;
    several = rack != *first;
  }
  if (several != work_.multi_rack()) work_.SetMultiRack(several);
}

bool BlockManager::HearLocked(NodeIndex node) {
  NodeState& state = nodes_[node];
  const TimePoint now = clock_->Now();
  if (now - state.heard > datanodes_->options().stale_interval) state.steady_since = now;
  state.heard = now;
  if (state.alive && datanodes_->IsAlive(node)) return false;
  // Not yet struck off: it keeps its replicas. Otherwise they were taken out of the map.
  const bool struck_off = !state.alive;
  LOG_INFO("datanode speaks again uuid={} struck_off={}", state.uuid, struck_off);
  state.alive = state.connected = true;
  state.given_up = state.replicas_kept = false;
  if (struck_off) state.reports.ForgetReport();
  datanodes_->Revive(node, state.reports.reported());
  return struck_off;
}

void BlockManager::AskForFullReport(const std::string& uuid) {
  commander_->Send(uuid, NamenodeCommand{.work = SendFullReport{}});
}

void BlockManager::Receive(const std::string& uuid, const Heartbeat& heartbeat) {
  const NodeIndex node = datanodes_->IndexOf(uuid);
  if (node == kNoNode) return;
  int32_t num_blocks = 0;
  bool returned = false;
  {
    MutexLock lock(mu_);
    returned = HearLocked(node);
    TakeStoragesLocked(node, heartbeat.storages);
    num_blocks = replicas_.CountOn(node);
    nodes_[node].balancer_bandwidth = heartbeat.balancer_bandwidth;
    if (heartbeat.stopping) admin_.HandleStopLocked(node);
  }
  datanodes_->TakeHeartbeat(node, heartbeat, num_blocks);
  if (returned) AskForFullReport(uuid);
}

void BlockManager::ReleaseWorkOfLocked(NodeIndex node, BlockEffects* effects) {
  nodes_[node].reports.DropReport();
  work_.GiveUpMovesOf(node);
  for (const BlockId block : work_.copies().DropNode(node)) {
    const RecordIndex index = replicas_.Find(block);
    if (index != kNoIndex) work_.Review(index);
  }
  for (auto& [block, pipeline] : replicas_.pipelines()) {
    if (pipeline.primary != node) continue;
    pipeline.primary = kNoNode;
    const RecordIndex index = replicas_.Find(block);
    effects->push_back({.kind = BlockEffect::Kind::kRecoveryFailed,
                        .block = block,
                        .inode = replicas_[index].inode});
  }
}

void BlockManager::Disconnected(const std::string& uuid, uint64_t incarnation,
                                BlockEffects* effects) {
  const NodeIndex node = datanodes_->IndexOf(uuid);
  if (node == kNoNode) return;
  {
    MutexLock lock(mu_);
    NodeState& state = nodes_[node];
    if (state.reports.incarnation() != incarnation) return;
    state.connected = false;
    datanodes_->Disconnect(node);
    ReleaseWorkOfLocked(node, effects);
  }
  Kick();
}

void BlockManager::Lost(const std::vector<NodeIndex>& dead) {
  BlockEffects effects;
  for (const NodeIndex node : dead) {
    bool kept = false;
    {
      MutexLock lock(mu_);
      // It has come back while others of `dead` were struck off.
      if (datanodes_->IsAlive(node)) continue;
      NodeState& state = nodes_[node];
      if (IsMaintenance(state.admin) && datanodes_->StatusOf({node})[0].replaced) {
        state.maintenance_until_ms = state.stopped_until_ms = 0;
        admin_.SetAdminLocked(node, AdminState::kNormal);
      }
      kept = state.replicas_kept = IsMaintenance(state.admin);
      if (kept) {
        LOG_INFO("datanode is away for maintenance uuid={}", state.uuid);
        state.to_review = true;
      } else {
        LOG_WARN("datanode lost uuid={} blocks={}", state.uuid, replicas_.CountOn(node));
      }
      state.alive = state.connected = false;
      state.reports.ForgetReport();
      work_.deletions().ForgetUnsent(node);
      // It stays in its pipelines, but what it had there must not become a replica that counts.
      for (auto& [block, pipeline] : replicas_.pipelines()) {
        if (ExpectedReplica* const replica = pipeline.Of(node)) replica->reported = false;
      }
      early_.DropNode(node);
      held_.DropNode(node);
      ReleaseWorkOfLocked(node, &effects);
    }
    kept ? admin_.ReviewReplicasOf(node) : DropReplicasOf(node);
  }
  if (dead.empty()) return;
  if (!effects.empty()) effects_(std::move(effects));
  Kick();
}

// In slices; ends when the node comes back, whose full report then says what it has.
void BlockManager::DropReplicasOf(NodeIndex node) {
  std::vector<std::pair<StorageIndex, std::vector<RecordIndex>>> held;
  {
    MutexLock lock(mu_);
    for (const StorageIndex storage : replicas_.StoragesOf(node)) {
      held.emplace_back(storage, replicas_.BlocksOn(storage));
    }
  }
  for (const auto& [storage, indexes] : held) {
    for (size_t done = 0; done < indexes.size();) {
      MutexLock lock(mu_);
      if (nodes_[node].alive) return;
      const size_t end = std::min(indexes.size(), done + kReplicasPerSlice);
      for (; done < end; ++done) RemoveReplicaLocked(indexes[done], storage);
    }
  }
}

// ---- events ------------------------------------------------------------------------------------

uint64_t BlockManager::Receive(const std::string& uuid, const ReplicaEvents& events,
                               BlockEffects* effects) {
  const NodeIndex node = datanodes_->IndexOf(uuid);
  if (node == kNoNode) return 0;
  bool hole = false, freed = false;
  uint64_t taken = 0;
  {
    MutexLock lock(mu_);
    hole = HearLocked(node);
    ReportState& reports = nodes_[node].reports;
    for (const ReplicaEvent& event : events.events) {
      const ReportState::Order order = reports.TakeEvent(event.number, event.block.id);
      if (order == ReportState::Order::kSeen) continue;
      hole = hole || order == ReportState::Order::kHole;
      ApplyEventLocked(node, event, effects);
      freed = freed || event.type == ReplicaEventType::kReceived;
    }
    // A copy that has arrived makes room for the next, and may be one too many.
    freed = gives_orders_ &&
            ((freed && work_.needed().low_redundancy() > 0) || work_.deletions().HasWork());
    taken = reports.last_event();
    TellOfNewerLocked(effects);
    CheckSafeModeLocked(effects);
  }
  if (hole) {
    LOG_WARN("datanode events are missing, asking for a full report uuid={} taken={}", uuid, taken);
    AskForFullReport(uuid);
  }
  if (freed) Kick();
  return taken;
}

void BlockManager::ApplyEventLocked(NodeIndex node, const ReplicaEvent& event,
                                    BlockEffects* effects) {
  if (event.type == ReplicaEventType::kEpochTaken) {
    for (const Block& block : event.still_bad) TakeBadLocked(node, block, "", kStillBad);
    nodes_[node].epoch = std::max(nodes_[node].epoch, event.epoch);
    return;
  }
  if (event.type == ReplicaEventType::kDeleted && event.storage_uuid.empty()) {
    return ApplyDeletedLocked(node, kNoIndex, event.block);
  }
  const StorageIndex storage = replicas_.StorageOf(node, event.storage_uuid, StorageType::kDisk);
  datanodes_->Unschedule(node, event.block.id);
  switch (event.type) {
    case ReplicaEventType::kReceiving:
      ApplyReplicaLocked(storage, event.block, ReplicaState::kRbw, effects);
      return;
    case ReplicaEventType::kReceived:
      if (event.repaired) TakeRepairedLocked(node, event.block);
      return ApplyReplicaLocked(storage, event.block, ReplicaState::kFinalized, effects);
    case ReplicaEventType::kDeleted:
      return ApplyDeletedLocked(node, storage, event.block);
    case ReplicaEventType::kEpochTaken:
      return;  // above
  }
}

void BlockManager::TakeRepairedLocked(NodeIndex node, const Block& block) {
  const RecordIndex index = replicas_.Find(block.id);
  if (index == kNoIndex || replicas_[index].block != block) return;
  if (!replicas_.corrupt().Contains(block.id, node)) return;
  LOG_INFO("replica repaired block={} datanode={}", BlockName(block), nodes_[node].uuid);
  replicas_.Repaired(block.id, node);
}

void BlockManager::ApplyDeletedLocked(NodeIndex node, StorageIndex storage, const Block& block) {
  if (early_.IsEarly(block)) {
    return early_.Keep({.node = node, .storage = storage, .block = block, .deleted = true});
  }
  work_.deletions().Remove(node, block.id);
  const RecordIndex index = replicas_.Find(block.id);
  if (index == kNoIndex) return;
  for (const StorageIndex held : replicas_.StoragesOf(node)) {
    if (storage == kNoIndex || storage == held) RemoveReplicaLocked(index, held);
  }
  UnderConstruction* const pipeline = replicas_.PipelineOf(block.id);
  if (pipeline == nullptr) return;
  if (ExpectedReplica* const replica = pipeline->Of(node)) replica->reported = false;
  std::erase(pipeline->dropped, node);
}

// A replica as an event or a report shows it.
void BlockManager::ApplyReplicaLocked(StorageIndex storage, const Block& block, ReplicaState state,
                                      BlockEffects* effects) {
  if (state == ReplicaState::kTemporary || state == ReplicaState::kRur) return;
  const NodeIndex node = replicas_.NodeOf(storage);
  if (early_.IsEarly(block)) {
    return early_.Keep({.node = node, .storage = storage, .block = block, .state = state});
  }
  if (work_.deletions().Contains(node, block.id) && !work_.deletions().Covers(node, block)) {
    work_.deletions().Remove(node, block.id);  // what was to go is gone: this one is newer
  }
  const RecordIndex index = replicas_.Find(block.id);
  if (index == kNoIndex) {
    if (held_.Holds(block)) return HoldBackLocked(node, block);
    return work_.deletions().Add(node, block);  // of a file that is gone
  }
  const BlockRecord& record = replicas_[index];
  if (record.state == BlockState::kUnderConstruction) {
    UnderConstruction& pipeline = *replicas_.PipelineOf(block.id);
    if (block.generation_stamp < record.block.generation_stamp) {
      // It fell out of the pipeline, or was copied while the file was opened again.
      return pipeline.Drop(node);
    }
    // A finalized replica is open again under the same generation stamp. Who reads the log may still
    // have to apply the end of the last write, and would forget an rbw then, but not an rwr.
    const ExpectedReplica* const known = pipeline.Of(node);
    if (state == ReplicaState::kRbw && DatanodesMayBeAheadLocked() && known != nullptr &&
        known->finalized() && known->generation_stamp == block.generation_stamp) {
      state = ReplicaState::kRwr;
    }
    pipeline.Note({.node = node,
                   .storage = storage,
                   .reported = true,
                   .state = state,
                   .generation_stamp = block.generation_stamp,
                   .num_bytes = block.num_bytes});
    // Its writer may be waiting to close the file.
    if (state == ReplicaState::kFinalized && CountFinalLocked(block) == options_.min_replication) {
      effects->push_back({.block = block.id, .inode = record.inode});
    }
    return;
  }
  if (record.state == BlockState::kCommitted) {
    // An unfinished replica of an older generation stamp goes when the block is complete, unless
    // its DataNode has caught up by then.
    UnderConstruction& pipeline = *replicas_.PipelineOf(block.id);
    if (block.generation_stamp >= record.block.generation_stamp) {
      std::erase(pipeline.dropped, node);
    } else if (state != ReplicaState::kFinalized) {
      pipeline.Drop(node);
    }
  }
  if (state == ReplicaState::kFinalized) {
    AddFinalizedLocked(index, storage, block, effects);
  } else if (record.state == BlockState::kComplete) {
    if (block.generation_stamp != record.block.generation_stamp) {
      TakeOtherStampLocked(index, storage, block, state);
    } else if (state == ReplicaState::kRwr) {
      MarkCorruptLocked(index, storage, "not finalized", &block);
    }  // an rbw of the right generation stamp is about to be finalized
  } else if (state == ReplicaState::kRwr && DatanodesMayBeAheadLocked() &&
             block.generation_stamp == record.block.generation_stamp) {
    // It may belong to an append whose edit is still to come, and the mark keeps it known until then.
    MarkCorruptLocked(index, storage, "not finalized", &block);
  }
}

void BlockManager::AddFinalizedLocked(RecordIndex index, StorageIndex storage,
                                      const Block& reported, BlockEffects* effects) {
  const BlockRecord& record = replicas_[index];
  const BlockId id = record.block.id;
  const NodeIndex node = replicas_.NodeOf(storage);
  if (reported.generation_stamp != record.block.generation_stamp) {
    return TakeOtherStampLocked(index, storage, reported, ReplicaState::kFinalized);
  }
  if (reported.num_bytes != record.block.num_bytes) {
    // Some clients append without a new generation stamp, and what they say overtakes the reports:
    // this one may be from before the append, and the replica be longer by now.
    if (reported.num_bytes < record.block.num_bytes && work_.copies().Awaits(id, node)) return;
    return MarkCorruptLocked(index, storage, "length", &reported);
  }
  replicas_.Forgive(id, node);
  if (!work_.deletions().Covers(node, reported)) {
    // If there was an order to delete it, that ended when its DataNode was restarted.
    replicas_.ForgetExcess(id, node);
  } else if (work_.deletions().IsSurplus(node, id)) {
    // It does not count, also after its DataNode was dead, but it may be the last one by now.
    replicas_.MarkExcess(id, node);
  } else {
    return;
  }
  replicas_.AddReplica(index, storage);
  // One with bad bytes is reported like any other while its DataNode repairs it.
  if (!replicas_.corrupt().Contains(id, node)) work_.copies().Remove(id, node);
  if (record.state != BlockState::kCommitted) return work_.Review(index);
  if (work_.Count(index).readable() < options_.min_replication) return;
  CompleteLocked(index);
  effects->push_back({.block = id, .inode = record.inode});
}

// A replica of a block that has got another generation stamp since. The order to delete names the
// stamp that was reported: the DataNode may have a newer replica by now, and be about to say so.
void BlockManager::TakeOtherStampLocked(RecordIndex index, StorageIndex storage,
                                        const Block& reported, ReplicaState state) {
  const bool older = reported.generation_stamp < replicas_[index].block.generation_stamp;
  if (!older && held_.Holds(reported.generation_stamp)) {
    HoldBackLocked(replicas_.NodeOf(storage), reported);
  }
  if (older && state == ReplicaState::kRbw) {  // late word of how a pipeline began
    return work_.deletions().Add(replicas_.NodeOf(storage), reported);
  }
  if (older) RemoveReplicaLocked(index, storage);
  if (!older || work_.Count(index).live == 0) {
    return MarkCorruptLocked(index, storage, "generation stamp", &reported);
  }
  work_.deletions().Add(replicas_.NodeOf(storage), reported);
}

void BlockManager::RemoveReplicaLocked(RecordIndex index, StorageIndex storage) {
  if (replicas_.RemoveReplica(index, storage)) work_.Review(index);
}

// While only this NameNode writes the log, DataNodes cannot be ahead of it.
void BlockManager::TellOfNewerLocked(BlockEffects* effects) {
  const Block& newest = early_.newest();
  if (!gives_orders_ || !early_.IsEarly(newest) ||
      (newest.id <= newer_told_.id && newest.generation_stamp <= newer_told_.generation_stamp)) {
    return;
  }
  newer_told_ = newest;
  effects->push_back({.kind = BlockEffect::Kind::kNewerThanLog, .block = newest.id});
}

Block BlockManager::NewestReported() const {
  MutexLock lock(mu_);
  return early_.newest();
}

// ---- full reports ------------------------------------------------------------------------------

void BlockManager::Receive(const std::string& uuid, const BlockReportChunk& chunk,
                           BlockEffects* effects) {
  const NodeIndex node = datanodes_->IndexOf(uuid);
  if (node == kNoNode) return;
  datanodes_->NoteReporting(node);
  bool too_old = false;
  size_t done = 0;
  do {
    MutexLock lock(mu_);
    ReportState& reports = nodes_[node].reports;
    if (chunk.first && done == 0) {
      too_old = !reports.BeginReport(chunk.report_id, chunk.at_event);
    }
    if (too_old || !reports.InReport(chunk.report_id)) break;
    if (chunk.first && done == 0) {
      nodes_[node].said_before_report = early_.said();
      nodes_[node].removals_before_report = replicas_.RemovalsFrom(node);
      held_.BeginReport(node);
    }
    const size_t end = std::min(chunk.replicas.size(), done + kReplicasPerSlice);
    if (!chunk.replicas.empty()) {
      const StorageIndex storage =
          replicas_.StorageOf(node, chunk.storage_uuid, StorageType::kDisk);
      for (; done < end; ++done) {
        PrefetchAhead(std::span(chunk.replicas).subspan(done), replicas_, reports);
        ApplyListedLocked(node, storage, chunk.replicas[done], effects);
      }
    }
    if (done == chunk.replicas.size() && chunk.last) {
      for (const Block& block : chunk.still_bad) {
        if (!reports.Touched(block.id)) TakeBadLocked(node, block, "", kStillBad);
      }
      EndReportLocked(node, chunk.all_storage_uuids, effects);
    }
    TellOfNewerLocked(effects);
    CheckSafeModeLocked(effects);
  } while (done < chunk.replicas.size());
  if (too_old) AskForFullReport(uuid);
  if (chunk.last) Kick();
}

void BlockManager::ApplyListedLocked(NodeIndex node, StorageIndex storage,
                                     const ReportedReplica& replica, BlockEffects* effects) {
  ReportState& reports = nodes_[node].reports;
  if (reports.Touched(replica.block.id)) return;  // a later event knows better
  // An rbw of a closed block is ignored, as it is about to be finalized. For who reads the log it may
  // instead belong to an append whose edit is still to come, so it is noted as an rwr is.
  const bool may_be_appended = replica.state == ReplicaState::kRbw && DatanodesMayBeAheadLocked();
  ApplyReplicaLocked(storage, replica.block, may_be_appended ? ReplicaState::kRwr : replica.state,
                     effects);
  const RecordIndex index = replicas_.Find(replica.block.id);
  if (index != kNoIndex) reports.List(index, replicas_.HasReplica(index, storage));
  if (early_.IsEarly(replica.block) || work_.deletions().Contains(node, replica.block.id)) {
    reports.ListById(replica.block.id);
  }
}

void BlockManager::EndReportLocked(NodeIndex node, const std::vector<std::string>& covered,
                                   BlockEffects* effects) {
  ReportState& reports = nodes_[node].reports;
  const std::unordered_set<std::string> there(covered.begin(), covered.end());
  // Looking for unlisted replicas costs a cache miss for each one that the DataNode has, all in one
  // hold of the lock. Mostly the counts show that there is none.
  const bool all_listed = reports.listed_in_map() == replicas_.CountOn(node) &&
                          nodes_[node].removals_before_report == replicas_.RemovalsFrom(node);
  for (const StorageIndex storage : replicas_.StoragesOf(node)) {
    const bool gone = there.count(replicas_.StorageAt(storage).uuid) == 0;
    if (all_listed && !gone) continue;
    for (const RecordIndex index : replicas_.BlocksOn(storage)) {
      const BlockId block = replicas_[index].block.id;
      if (!gone && (reports.Listed(index, block) || reports.Touched(block))) continue;
      RemoveReplicaLocked(index, storage);
    }
  }
  for (auto& [block, pipeline] : replicas_.pipelines()) {
    ExpectedReplica* replica = pipeline.Of(node);
    if (replica == nullptr || reports.Touched(block)) continue;
    if (!reports.Listed(replicas_.Find(block), block)) replica->reported = false;
  }
  early_.DropSaidBefore(nodes_[node].said_before_report, node,
                        [&](BlockId block) { return reports.Touched(block); });
  // The report may stand in the place of answers to deletions. Who gives orders asks for them again;
  // who does not takes the report's word.
  if (!gives_orders_) {
    for (const Block& replica : work_.deletions().Of(node)) {
      const bool there = reports.Listed(replicas_.Find(replica.id), replica.id);
      if (!there && !reports.Touched(replica.id)) work_.deletions().Remove(node, replica.id);
    }
  }
  work_.deletions().Requeue(node);
  reports.EndReport();
  if (const HeldReplicas::Counts held = held_.EndReport(node); held.replicas > 0) {
    LOG_WARN(
        "replicas of files that this namespace does not know are held back datanode={} replicas={} "
        "bytes={}; safe mode lasts until `hdfs dfsadmin -safemode forceExit` deletes them",
        nodes_[node].uuid, held.replicas, held.bytes);
  }
  datanodes_->TakeFullReport(node, replicas_.CountOn(node));
  CheckSafeModeLocked(effects);
}

// ---- failures ----------------------------------------------------------------------------------

void BlockManager::MarkCorruptLocked(RecordIndex index, StorageIndex storage,
                                     const std::string& reason, const Block* as_reported) {
  const BlockRecord& record = replicas_[index];
  if (record.state == BlockState::kUnderConstruction) return;  // recovery decides
  const NodeIndex node = replicas_.NodeOf(storage);
  if (work_.deletions().Contains(node, record.block.id)) return;
  CorruptReplicas::Mark mark{.reason = reason, .since = clock_->Now()};
  if (as_reported != nullptr) mark.as_reported = *as_reported;
  if (!replicas_.MarkCorrupt(index, storage, std::move(mark))) return;
  work_.copies().Remove(record.block.id, node);
  work_.Review(index);
}

bool BlockManager::TakeBadLocked(NodeIndex node, const Block& block, const std::string& storage_id,
                                 const std::string& reason) {
  const RecordIndex index = replicas_.Find(block.id);
  if (index == kNoIndex) return false;
  if (replicas_[index].block.generation_stamp != block.generation_stamp) return false;
  // Only a replica that we count on: the word of a client must not make others.
  StorageIndex found = kNoIndex;
  for (const ReplicaLink& link : replicas_[index].replicas) {
    if (replicas_.NodeOf(link.storage) != node) continue;
    if (found == kNoIndex || replicas_.StorageAt(link.storage).uuid == storage_id)
      found = link.storage;
  }
  if (found == kNoIndex) return false;
  MarkCorruptLocked(index, found, reason, /*as_reported=*/nullptr);
  return true;
}

void BlockManager::ReportBad(const Block& block, const std::string& datanode_uuid,
                             const std::string& storage_id, const std::string& reason) {
  const NodeIndex node = datanodes_->IndexOf(datanode_uuid);
  if (node == kNoNode) return;
  {
    MutexLock lock(mu_);
    if (!TakeBadLocked(node, block, storage_id, reason)) return;
  }
  LOG_WARN("corrupt replica block={} datanode={} reason={}", BlockName(block), datanode_uuid,
           reason);
  Kick();
}

void BlockManager::Receive(const std::string& uuid, const BadReplica& bad) {
  ReportBad(bad.block, bad.datanode_uuid, bad.storage_uuid, "reported by datanode " + uuid);
}

void BlockManager::Receive(const std::string& uuid, const TransferFailed& failed) {
  LOG_WARN("copy failed block={} source={} target={} error={}", BlockName(failed.block), uuid,
           failed.target_uuid, failed.error);
  const NodeIndex target = datanodes_->IndexOf(failed.target_uuid);
  if (target == kNoNode) return;
  datanodes_->Unschedule(target, failed.block.id);
  const NodeIndex source = datanodes_->IndexOf(uuid);
  MutexLock lock(mu_);
  if (source == target) {  // a repair: the replica is replaced by a copy elsewhere
    replicas_.CountRepair(failed.block.id, target, /*failed=*/true);
  } else if (source != kNoNode) {
    nodes_[source].unreached[target] = clock_->Now() + options_.retry_pause;
  }
  work_.copies().Remove(failed.block.id, target);
  work_.MoveFailed(failed.block.id, target);
  const RecordIndex index = replicas_.Find(failed.block.id);
  if (index != kNoIndex) work_.Review(index);
}

}  // namespace tusk::namenode
