// Life of the block manager, and what the namespace asks of it.
#include "namenode/blocks/block_manager.h"

#include <algorithm>
#include <variant>

#include "common/base/log.h"

namespace tusk::namenode {

BlockManager::BlockManager(BlockManagerOptions options, DatanodeManager* datanodes,
                           const Clock* clock, Timer* timer, Executor* executor,
                           DatanodeCommander* commander, LogGate* gate,
                           std::function<void(BlockEffects)> effects)
    : options_(std::move(options)),
      datanodes_(datanodes),
      clock_(clock),
      timer_(timer),
      executor_(executor),
      commander_(commander),
      gate_(gate),
      effects_(std::move(effects)),
      work_(&options_, &replicas_, &nodes_, &held_, datanodes, clock),
      balancer_(&options_.balancer, &replicas_, &nodes_, &work_, datanodes, clock),
      early_(options_.early_words),
      safe_mode_({.threshold = options_.safe_mode_threshold,
                  .min_datanodes = options_.safe_mode_min_datanodes,
                  .extension = options_.safe_mode_extension}),
      recoveries_(&options_, &replicas_, &nodes_, datanodes, clock),
      admin_(&mu_, &options_, &replicas_, &nodes_, &work_, &safe_mode_, datanodes, clock,
             [this](NodeIndex node) { Lost({node}); }) {}

BlockManager::~BlockManager() {
  Stop();
}

void BlockManager::SetEpoch(uint64_t epoch) {
  MutexLock lock(mu_);
  nodes_.SetEpoch(epoch);
}

void BlockManager::Activate() {
  BlockEffects effects;
  {
    MutexLock lock(mu_);
    gives_orders_ = counting_ = true;
    CheckSafeModeLocked(&effects);
  }
  BeginRounds(std::move(effects));
}

void BlockManager::Follow() {
  std::vector<std::string> full_reports;
  BlockEffects effects;
  {
    MutexLock lock(mu_);
    if (std::exchange(gives_orders_, false)) RestLocked(&full_reports);
    counting_ = true;
    CheckSafeModeLocked(&effects);
  }
  for (const std::string& uuid : full_reports) AskForFullReport(uuid);
  BeginRounds(std::move(effects));
}

void BlockManager::RestLocked(std::vector<std::string>* full_reports) {
  for (const NodeIndex node : work_.Rest()) {
    nodes_[node].reports.ForgetReport();
    full_reports->push_back(nodes_[node].uuid);
  }
  for (auto& [block, pipeline] : replicas_.pipelines()) {
    pipeline.primary = kNoNode;
    pipeline.recovery.attempted = false;
  }
}

void BlockManager::BeginRounds(BlockEffects effects) {
  round_timer_ = timer_->Every(options_.redundancy_interval, [this] {
    {
      MutexLock lock(mu_);
      work_.deletions().RetryRefused();
    }
    Kick();
  });
  if (!effects.empty()) {
    executor_->Post(guard_.Wrap([this, effects = std::move(effects)] { effects_(effects); }));
  }
}

void BlockManager::Stop() {
  round_timer_.Cancel();
  guard_.Stop();
  TimerHandle balancer_timer;  // It ends outside the lock.
  MutexLock lock(mu_);
  balancer_timer = std::move(balancer_timer_);
}

// ---- loading ----------------------------------------------------------------------------------

void BlockManager::Restore(const RestoredBlock& restored) {
  MutexLock lock(mu_);
  if (replicas_.Find(restored.block.id) != kNoIndex) return;
  replicas_.Add(restored.block, restored.inode, restored.replication, restored.state);
}

// ---- what applied edits change ----------------------------------------------------------------

void BlockManager::Apply(const BlockChanges& changes) {
  Due due;
  {
    MutexLock lock(mu_);
    const auto apply = [&](const auto& change) REQUIRES(mu_) { ApplyLocked(change, &due); };
    for (const BlockChange& change : changes) std::visit(apply, change);
  }
  SendWhenSynced(std::move(due.commands));
  for (const std::string& uuid : due.full_reports) AskForFullReport(uuid);
  if (due.round) Kick();
}

void BlockManager::ApplyLocked(const BlockAdded& added, Due* /*due*/) {
  if (replicas_.Find(added.block.id) != kNoIndex) return;
  replicas_.Add(added.block, added.file, added.replication, BlockState::kUnderConstruction);
  SetExpectedLocked(added.block.id, added.pipeline);
  // Who reads the log has mostly heard of the replicas already, and would keep their room for ever.
  if (DatanodesMayBeAheadLocked()) return;
  for (const ExpectedReplica& replica : replicas_.PipelineOf(added.block.id)->replicas) {
    datanodes_->Schedule(replica.node, added.block.id);
  }
}

void BlockManager::ApplyLocked(const PipelineChanged& changed, Due* /*due*/) {
  const RecordIndex index = replicas_.Find(changed.block.id);
  if (index == kNoIndex) return;
  ReopenLocked(index);
  replicas_.SetBlock(index, changed.block);
  SetExpectedLocked(changed.block.id, changed.pipeline);
}

void BlockManager::ApplyLocked(const BlockCommitted& committed, Due* /*due*/) {
  const RecordIndex index = replicas_.Find(committed.block.id);
  if (index == kNoIndex || replicas_[index].state != BlockState::kUnderConstruction) return;
  replicas_.SetBlock(index, committed.block);
  CommitLocked(index);
}

void BlockManager::ApplyLocked(const BlockCompleted& completed, Due* due) {
  ApplyLocked(BlockCommitted{completed.block}, due);
  const RecordIndex index = replicas_.Find(completed.block.id);
  if (index != kNoIndex && replicas_[index].state != BlockState::kComplete) CompleteLocked(index);
}

void BlockManager::ApplyLocked(const BlockReopened& reopened, Due* /*due*/) {
  const RecordIndex index = replicas_.Find(reopened.block);
  if (index == kNoIndex) return;
  ReopenLocked(index);
  UnderConstruction& pipeline = *replicas_.PipelineOf(reopened.block);
  pipeline.pipeline_known = !reopened.pipeline.empty();
  // Who reads the log may know of other replicas than the writer was told.
  for (const PipelineNode& named : reopened.pipeline) {
    const NodeIndex node = datanodes_->IndexOf(named.datanode_uuid);
    if (node == kNoNode) {
      pipeline.pipeline_known = false;
      continue;
    }
    if (pipeline.Of(node) == nullptr) {
      pipeline.replicas.push_back(
          {.node = node, .storage = replicas_.FindStorage(node, named.storage_uuid)});
    }
    pipeline.Of(node)->in_pipeline = true;
  }
}

void BlockManager::ApplyLocked(const RecoveryBegun& begun, Due* due) {
  const RecordIndex index = replicas_.Find(begun.block);
  if (index == kNoIndex) return;
  const bool committed = replicas_[index].state != BlockState::kUnderConstruction;
  ReopenLocked(index);
  UnderConstruction& pipeline = *replicas_.PipelineOf(begun.block);
  pipeline.recovery.committed = pipeline.recovery.committed || committed;
  pipeline.recovery.truncates = begun.truncates;
  pipeline.recovery.copy_of = begun.copy_of;
  pipeline.recovery.logged_bytes_suffice = begun.logged_bytes_suffice;
  pipeline.recovery.attempted = gives_orders_;
  if (begun.truncates) {
    replicas_.SetBlock(index,
                       {begun.block, replicas_[index].block.generation_stamp, begun.logged_bytes});
  }
  pipeline.recovery.logged_bytes = std::max(begun.logged_bytes, replicas_[index].block.num_bytes);
  pipeline.recovery_id = begun.recovery_id;
  pipeline.primary = kNoNode;
  if (gives_orders_) recoveries_.Begin(replicas_[index].block, &pipeline, &due->commands);
}

void BlockManager::ApplyLocked(const BlockSynchronized& synchronized, Due* /*due*/) {
  const RecordIndex index = replicas_.Find(synchronized.block.id);
  if (index == kNoIndex) return;
  ReopenLocked(index);
  replicas_.SetBlock(index, synchronized.block);
  UnderConstruction& pipeline = *replicas_.PipelineOf(synchronized.block.id);
  pipeline.primary = kNoNode;
  SetExpectedLocked(synchronized.block.id, synchronized.replicas);
  // Only the active has just heard it from the DataNodes. For who reads the log it may be long ago.
  if (DatanodesMayBeAheadLocked()) return;
  for (ExpectedReplica& replica : pipeline.replicas) {
    replica.reported = true;
    replica.state = ReplicaState::kFinalized;
    replica.generation_stamp = synchronized.block.generation_stamp;
    replica.num_bytes = synchronized.block.num_bytes;
  }
}

void BlockManager::ApplyLocked(const BlocksRemoved& removed, Due* due) {
  for (const BlockId block : removed.blocks) {
    const RecordIndex index = replicas_.Find(block);
    if (index != kNoIndex) RemoveLocked(index);
  }
  due->round = gives_orders_;
}

void BlockManager::ApplyLocked(const ReplicationChanged& changed, Due* due) {
  for (const BlockId block : changed.blocks) {
    const RecordIndex index = replicas_.Find(block);
    if (index == kNoIndex) continue;
    replicas_.SetReplication(index, changed.replication);
    work_.Review(index);
  }
  due->round = due->round || work_.begun();
}

void BlockManager::ApplyLocked(const MaintenanceChanged& changed, Due* due) {
  admin_.ApplyLocked(changed);
  due->round = counting_;
}

void BlockManager::ApplyLocked(const BlocksMoved& moved, Due* /*due*/) {
  for (const BlockId block : moved.blocks) {
    const RecordIndex index = replicas_.Find(block);
    if (index != kNoIndex) replicas_.SetInode(index, moved.file);
  }
}

// What DataNodes have said ahead of the log can be judged now.
void BlockManager::ApplyLocked(const IdsGivenOut& ids, Due* due) {
  BlockEffects unneeded;  // nobody waits for a block whose edit is only being applied
  balancer_.NoteStamp(ids.last_stamp);
  early_.SetApplied(ids.last_block, ids.last_stamp);
  for (const EarlyReplicas::Word& word : early_.TakeDue()) {
    if (word.deleted) {
      ApplyDeletedLocked(word.node, word.storage, word.block);
    } else {
      ApplyReplicaLocked(word.storage, word.block, word.state, &unneeded);
    }
  }
  for (const NodeIndex node : early_.TakeUnheard()) {
    nodes_[node].reports.ForgetReport();
    due->full_reports.push_back(nodes_[node].uuid);
  }
}

void BlockManager::ApplyLocked(const IdsSkipped& skipped, Due* due) {
  const bool released = skipped.all.empty() && !held_.skipped().empty();
  held_.SetSkipped(skipped.all);
  if (!released) return;
  safe_mode_.SetNewerData(false);
  in_safe_mode_.store(safe_mode_.on(), std::memory_order_release);
  // Nobody has kept a list of them: each DataNode says once more what it has.
  for (NodeIndex node = 0; node < nodes_.size(); ++node) {
    if (!nodes_[node].alive) continue;
    nodes_[node].reports.ForgetReport();
    due->full_reports.push_back(nodes_[node].uuid);
  }
  work_.ReviewAll();
  due->round = true;
}

void BlockManager::ApplyLocked(const DatanodeJoined& joined, Due* /*due*/) {
  datanodes_->RestoreExpected(joined.id);
}

// ---- writing ----------------------------------------------------------------------------------

std::vector<NodeIndex> BlockManager::HoldersOf(const std::vector<BlockId>& blocks) const {
  std::vector<NodeIndex> holders;
  if (blocks.empty()) return holders;
  MutexLock lock(mu_);
  for (const BlockId block : blocks) {
    if (const UnderConstruction* const pipeline = replicas_.PipelineOf(block)) {
      for (const ExpectedReplica& replica : pipeline->replicas) holders.push_back(replica.node);
    } else if (const RecordIndex index = replicas_.Find(block); index != kNoIndex) {
      for (const ReplicaLink& link : replicas_[index].replicas) {
        holders.push_back(replicas_.NodeOf(link.storage));
      }
    }
  }
  return holders;
}

StatusOr<std::vector<ReplicaTarget>> BlockManager::ChooseTargets(const PlacementRequest& request) {
  const std::vector<NodeIndex> holders = HoldersOf(request.earlier_blocks);
  LeftOutNodes left_out;
  std::vector<ReplicaTarget> targets;
  for (auto& [node, target] : datanodes_->Choose(request, {}, {}, &left_out, holders)) {
    targets.push_back(std::move(target));
  }
  if (static_cast<int32_t>(targets.size()) >= request.minimum) return targets;
  const DatanodeCounts counts = datanodes_->Counts();
  const std::string excluded =
      request.excluded.empty() ? "no" : std::to_string(request.excluded.size());
  std::string message = "File " + request.path + " could only be written to " +
                        std::to_string(targets.size()) + " of the " +
                        std::to_string(request.minimum) + " minReplication nodes. There are " +
                        std::to_string(counts.live) + " datanode(s) running and " + excluded +
                        " node(s) are excluded in this operation.";
  if (!left_out.reasons.empty()) message += " Left out: " + left_out.reasons + ".";
  // Writers retry for this reason. A DataNode is listed as live a moment before its first report, and
  // all DataNodes reconnect at once when the NameNode raises its epoch.
  const bool temporary = counts.unreported > 0 || left_out.reconnecting;
  return UnavailableError(std::move(message),
                          temporary ? Reason::kNotReplicatedYet : Reason::kNone);
}

void BlockManager::SetExpectedLocked(BlockId block, const std::vector<PipelineNode>& nodes) {
  UnderConstruction* const pipeline = replicas_.PipelineOf(block);
  const std::vector<ExpectedReplica> before = std::exchange(pipeline->replicas, {});
  pipeline->replicas.reserve(nodes.size());
  pipeline->pipeline_known = !nodes.empty();
  for (const PipelineNode& named : nodes) {
    const NodeIndex node = datanodes_->IndexOf(named.datanode_uuid);
    if (node == kNoNode) pipeline->pipeline_known = false;
    if (node == kNoNode || pipeline->Of(node) != nullptr) continue;
    ExpectedReplica replica;
    for (const ExpectedReplica& known : before) {
      if (known.node == node) replica = known;
    }
    replica.node = node;
    replica.in_pipeline = true;
    // The names may come from a client: one that the DataNode has not reported says nothing.
    const StorageIndex storage = replicas_.FindStorage(node, named.storage_uuid);
    if (storage != kNoIndex) replica.storage = storage;
    pipeline->replicas.push_back(replica);
    std::erase(pipeline->dropped, node);
  }
  for (const ExpectedReplica& known : before) {
    if (pipeline->Of(known.node) != nullptr) continue;
    // Who reads the log may have heard already of a copy that was made long after this edit.
    if (DatanodesMayBeAheadLocked() && known.finalized() &&
        known.generation_stamp >= replicas_[replicas_.Find(block)].block.generation_stamp) {
      pipeline->replicas.push_back(known);
      pipeline->replicas.back().in_pipeline = false;
      continue;
    }
    if (MayHoldLocked(known)) pipeline->Drop(known.node);
    datanodes_->Unschedule(known.node, block);  // nothing will come of it
  }
}

Status BlockManager::UnknownBlock(const Block& block) const {
  return NotFoundError("Block " + BlockName(block) + " is not in the block map");
}

// The block's length is decided: what was reported while it was written is judged by it now. The
// rest of the pipeline has the block too, and is about to say so: nobody need copy meanwhile.
void BlockManager::CommitLocked(RecordIndex index) {
  BlockEffects unneeded;  // whoever commits looks at the block himself
  replicas_.Commit(index);
  const Block block = replicas_[index].block;
  const UnderConstruction& pipeline = *replicas_.PipelineOf(block.id);
  const std::vector<ExpectedReplica> replicas = pipeline.replicas;
  // A copy that has arrived during an append, or has missed one, gets none of the new bytes.
  const auto is_outside = [known = pipeline.pipeline_known](const ExpectedReplica& replica) {
    return known && replica.reported && !replica.in_pipeline;
  };
  std::vector<PendingCopies::Awaited> awaited;
  for (const ExpectedReplica& replica : replicas) {
    const bool older = replica.reported && replica.generation_stamp < block.generation_stamp;
    if (older || is_outside(replica) || replica.IsFinal(block) ||
        pipeline.IsDropped(replica.node) || !nodes_[replica.node].connected) {
      continue;
    }
    awaited.push_back({replica.node, replica.storage});
  }
  if (!DatanodesMayBeAheadLocked()) work_.copies().Await(block.id, awaited, clock_->Now());
  for (const ExpectedReplica& replica : replicas) {
    if (!replica.reported || replica.storage == kNoIndex) continue;
    if (replica.generation_stamp < block.generation_stamp) {
      // A node that fell out of the pipeline.
      work_.deletions().Add(replica.node, {block.id, replica.generation_stamp, 0});
      nodes_[replica.node].reports.ForgetRecord(index, block.id);  // as in CompleteLocked
    } else if (replica.state == ReplicaState::kFinalized) {
      AddFinalizedLocked(index, replica.storage,
                         {block.id, replica.generation_stamp, replica.num_bytes}, &unneeded);
    } else if (replica.state == ReplicaState::kRwr &&
               (DatanodesMayBeAheadLocked() || is_outside(replica))) {
      // The same as if it were reported after this edit.
      const Block reported{block.id, replica.generation_stamp, replica.num_bytes};
      MarkCorruptLocked(index, replica.storage, "not finalized", &reported);
    }
  }
  // What the pipeline will not bring is copied.
  if (replicas_[index].state == BlockState::kCommitted) work_.Review(index);
}

void BlockManager::CompleteLocked(RecordIndex index) {
  const Block block = replicas_[index].block;
  const GenerationStamp older(block.generation_stamp.value() - 1);
  for (const NodeIndex node : replicas_.PipelineOf(block.id)->dropped) {
    work_.deletions().Add(node, {block.id, older, 0});
    // The order may outlive the record. A report under way must still show that it is not answered.
    nodes_[node].reports.ForgetRecord(index, block.id);
  }
  replicas_.Complete(index);
  work_.Review(index);
}

// A committed or complete block is to be under construction again: its replicas become its
// pipeline, and so do those that its writer has sent and that are not reported yet.
void BlockManager::ReopenLocked(RecordIndex index) {
  if (replicas_[index].state == BlockState::kUnderConstruction) return;
  const BlockId id = replicas_[index].block.id;
  UnderConstruction& pipeline = replicas_.pipelines()[id];
  for (const ExpectedReplica& replica : ReplicasToReopenLocked(index)) {
    if (pipeline.Of(replica.node) == nullptr) pipeline.replicas.push_back(replica);
  }
  // Replicas in another state than the block's must not be forgotten with their marks.
  for (const ReplicaLink& link : replicas_[index].replicas) {
    const NodeIndex node = replicas_.NodeOf(link.storage);
    const CorruptReplicas::Mark* const mark = replicas_.corrupt().Find(id, node);
    if (mark == nullptr || !mark->as_reported.has_value()) continue;
    if (mark->as_reported->generation_stamp < replicas_[index].block.generation_stamp) {
      pipeline.Drop(node);
    } else if (DatanodesMayBeAheadLocked() && pipeline.Of(node) == nullptr) {
      // It was opened by this append, and reported ahead of the edit.
      pipeline.replicas.push_back({.node = node,
                                   .storage = link.storage,
                                   .reported = true,
                                   .state = ReplicaState::kRwr,
                                   .generation_stamp = mark->as_reported->generation_stamp,
                                   .num_bytes = mark->as_reported->num_bytes});
    } else if (pipeline.Of(node) == nullptr &&
               mark->as_reported->generation_stamp == replicas_[index].block.generation_stamp) {
      pipeline.Drop(node);  // It has missed an append that kept the generation stamp.
    }
  }
  work_.Forget(id);
  replicas_.Reopen(index);
}

std::vector<ExpectedReplica> BlockManager::ReplicasToReopenLocked(RecordIndex index) const {
  const BlockRecord& record = replicas_[index];
  const BlockId id = record.block.id;
  UnderConstruction pipeline;
  for (const ReplicaLink& link : record.replicas) {
    const NodeIndex node = replicas_.NodeOf(link.storage);
    const CorruptReplicas::Mark* const mark = replicas_.corrupt().Find(id, node);
    if (nodes_[node].replicas_kept) continue;  // Its report is judged when it is back.
    Block known = record.block;
    if (mark != nullptr) {
      // An append that keeps the generation stamp may have been reported ahead of its edit: the
      // replica is longer than the block was.
      if (!DatanodesMayBeAheadLocked() || !mark->as_reported.has_value() ||
          mark->as_reported->num_bytes <= known.num_bytes) {
        continue;
      }
      known = *mark->as_reported;
    }
    if (work_.deletions().Contains(node, id) || pipeline.Of(node) != nullptr) continue;
    pipeline.replicas.push_back({.node = node,
                                 .storage = link.storage,
                                 .reported = true,
                                 .state = ReplicaState::kFinalized,
                                 .generation_stamp = known.generation_stamp,
                                 .num_bytes = known.num_bytes});
  }
  for (const PendingCopies::Awaited& awaited : work_.copies().AwaitedOf(id)) {
    if (awaited.storage == kNoIndex || pipeline.Of(awaited.node) != nullptr) continue;
    pipeline.replicas.push_back({.node = awaited.node, .storage = awaited.storage});
  }
  return std::move(pipeline.replicas);
}

std::vector<PipelineNode> BlockManager::PipelineForAppend(BlockId block) const {
  std::vector<PipelineNode> pipeline;
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block);
  if (index == kNoIndex) return pipeline;
  for (const ExpectedReplica& replica : ReplicasToReopenLocked(index)) {
    const NodeState& node = nodes_[replica.node];
    if (node.alive) pipeline.push_back({node.uuid, replicas_.StorageAt(replica.storage).uuid});
  }
  return pipeline;
}

StatusOr<BlockState> BlockManager::StateOf(BlockId block) const {
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block);
  if (index == kNoIndex) return UnknownBlock({block, {}, 0});
  return replicas_[index].state;
}

bool BlockManager::IsComplete(BlockId block) const {
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block);
  return index != kNoIndex && replicas_[index].state == BlockState::kComplete;
}

bool BlockManager::MinimumReported(const Block& block) const {
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block.id);
  if (index == kNoIndex) return false;
  if (replicas_[index].state != BlockState::kUnderConstruction) {
    return replicas_[index].state == BlockState::kComplete;
  }
  return CountFinalLocked(block) >= options_.min_replication;
}

int32_t BlockManager::CountFinalLocked(const Block& block) const {
  const UnderConstruction* const pipeline = replicas_.PipelineOf(block.id);
  if (pipeline == nullptr) return 0;
  const auto& replicas = pipeline->replicas;
  const InvalidationQueue& deletions = work_.deletions();
  return static_cast<int32_t>(
      std::count_if(replicas.begin(), replicas.end(), [&](const ExpectedReplica& replica) {
        return replica.IsFinal(block) && !deletions.Covers(replica.node, block);
      }));
}

StatusOr<Block> BlockManager::Get(BlockId block) const {
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block);
  if (index == kNoIndex) return UnknownBlock({block, {}, 0});
  return replicas_[index].block;
}

int32_t BlockManager::LiveReplicas(BlockId block) const {
  MutexLock lock(mu_);
  const RecordIndex index = replicas_.Find(block);
  return index == kNoIndex ? 0 : work_.Count(index).readable();
}

// ---- deleting and changing --------------------------------------------------------------------

void BlockManager::RemoveLocked(RecordIndex index) {
  const BlockRecord& record = replicas_[index];
  const Block block = record.block;
  const auto order = [&](NodeIndex node) REQUIRES(mu_) {
    if (nodes_[node].replicas_kept) return;  // Its full report will show the replica.
    work_.deletions().Add(node, block);
    nodes_[node].reports.ForgetRecord(index, block.id);
  };
  for (const ReplicaLink& link : record.replicas) order(replicas_.NodeOf(link.storage));
  if (const UnderConstruction* const pipeline = replicas_.PipelineOf(block.id)) {
    for (const ExpectedReplica& replica : pipeline->replicas) {
      if (MayHoldLocked(replica)) order(replica.node);
      datanodes_->Unschedule(replica.node, block.id);  // abandoned
    }
    for (const NodeIndex node : pipeline->dropped) order(node);
  }
  // A member of the last pipeline holds a replica, even if it has only reported a shorter one.
  for (const PendingCopies::Awaited& awaited : work_.copies().AwaitedOf(block.id)) {
    if (awaited.storage != kNoIndex) order(awaited.node);
  }
  work_.Forget(block.id);
  replicas_.Erase(index);
}

// ---- rounds -----------------------------------------------------------------------------------

void BlockManager::Kick() {
  if (kicked_.exchange(true)) return;
  executor_->Post(guard_.Wrap([this] {
    kicked_.store(false);
    Round();
  }));
}

void BlockManager::Round() {
  DatanodeCommands commands;
  BlockEffects effects;
  bool more = false;
  TimerHandle last_balancer_timer;  // It ends outside the lock.
  {
    MutexLock lock(mu_);
    CheckSafeModeLocked(&effects);
    recoveries_.Tick(gives_orders_ && !safe_mode_.on(), &effects);
    work_.GiveUpLate();
    if (RedundancyBegunLocked()) {
      work_.ReviewDue();
      more = work_.scanning();
      if (!safe_mode_.on()) work_.PlanCopies(&commands);
    }
    if (gives_orders_ && !safe_mode_.on()) work_.PlanDeletions(&commands);
    if (!work_.begun() || safe_mode_.on()) {
      balancer_.Pause();
    } else if (balancer_.Plan(&commands)) {
      last_balancer_timer =
          std::exchange(balancer_timer_, timer_->After(Balancer::kPace, [this] { Kick(); }));
    }
  }
  if (!effects.empty()) effects_(std::move(effects));
  SendWhenSynced(std::move(commands));
  if (admin_.CheckMaintenance()) Kick();
  admin_.CheckLeaving();
  if (more) Kick();
}

// It begins when the DataNodes known before the start have reported or died.
bool BlockManager::RedundancyBegunLocked() {
  if (work_.begun() || !gives_orders_ || safe_mode_.on()) return work_.begun();
  if (AwaitsReports()) return false;
  work_.Begin();
  return true;
}

void BlockManager::SendWhenSynced(DatanodeCommands commands) {
  if (commands.empty()) return;
  auto shared = std::make_shared<DatanodeCommands>(std::move(commands));
  gate_->WhenSynced(guard_.Wrap([this, shared] {
    for (auto& [uuid, command] : *shared) {
      auto* const deletion = std::get_if<InvalidateBlocks>(&command.work);
      if (deletion != nullptr) {
        const NodeIndex node = datanodes_->IndexOf(uuid);
        MutexLock lock(mu_);
        work_.ReleaseDeletion(node, deletion);
      }
      if (deletion == nullptr || !deletion->blocks.empty())
        commander_->Send(uuid, std::move(command));
    }
  }));
}

// ---- balancing --------------------------------------------------------------------------------

Status BlockManager::RequestBalancing(BalancerRequest request) {
  {
    MutexLock lock(mu_);
    RETURN_IF_ERROR(balancer_.Request(std::move(request)));
  }
  Kick();
  return Status::Ok();
}

void BlockManager::EndBalancingRequest(uint64_t id) {
  MutexLock lock(mu_);
  balancer_.EndRequest(id);
}

BalancerProgress BlockManager::Balancing() const {
  MutexLock lock(mu_);
  return balancer_.progress();
}

void BlockManager::SetBalancerBandwidth(int64_t bytes_per_second) {
  DatanodeCommands commands;
  {
    MutexLock lock(mu_);
    options_.balancer.bandwidth = bytes_per_second;
    balancer_.Wake();
    for (NodeIndex node = 0; node < nodes_.size(); ++node) {
      if (!nodes_[node].balancer_bandwidth.has_value()) continue;
      nodes_[node].balancer_bandwidth = bytes_per_second;
      commands.emplace_back(nodes_[node].uuid,
                            NamenodeCommand{.work = UseBalancerBandwidth{bytes_per_second}});
    }
  }
  SendWhenSynced(std::move(commands));
  Kick();
}

// ---- safe mode --------------------------------------------------------------------------------

SafeMode::Counts BlockManager::SafeModeCountsLocked() const {
  return {.complete_blocks = replicas_.complete(),
          .reported_blocks = replicas_.available(),
          // Counting walks all DataNodes, and each of their messages leads here.
          .live_datanodes = options_.safe_mode_min_datanodes > 0 ? datanodes_->Counts().live : 0};
}

void BlockManager::CheckSafeModeLocked(BlockEffects* effects) {
  if (!counting_ || !safe_mode_.on()) return;
  if (safe_mode_.Check(SafeModeCountsLocked(), clock_->Now())) {
    effects->push_back({.kind = BlockEffect::Kind::kLeftSafeMode});
  }
  in_safe_mode_.store(safe_mode_.on(), std::memory_order_release);
}

std::string BlockManager::SafeModeTip() const {
  MutexLock lock(mu_);
  SafeMode::Counts counts = SafeModeCountsLocked();
  counts.live_datanodes = datanodes_->Counts().live;
  return safe_mode_.Tip(counts, clock_->Now());
}

bool BlockManager::InManualSafeMode() const {
  MutexLock lock(mu_);
  return safe_mode_.manual();
}

bool BlockManager::HasNewerData() const {
  MutexLock lock(mu_);
  return safe_mode_.newer_data();
}

void BlockManager::HoldBackLocked(NodeIndex node, const Block& replica) {
  held_.Count(node, replica);
  safe_mode_.SetNewerData(true);
  in_safe_mode_.store(true, std::memory_order_release);
}

void BlockManager::EnterSafeMode() {
  MutexLock lock(mu_);
  safe_mode_.EnterManually();
  in_safe_mode_.store(true, std::memory_order_release);
}

void BlockManager::EndManualSafeMode() {
  MutexLock lock(mu_);
  safe_mode_.EndManual();
  in_safe_mode_.store(safe_mode_.on(), std::memory_order_release);
}

void BlockManager::LeaveSafeMode() {
  {
    MutexLock lock(mu_);
    safe_mode_.Leave();
    in_safe_mode_.store(safe_mode_.on(), std::memory_order_release);
  }
  Kick();
}

bool BlockManager::AwaitsReports() const {
  const DatanodeCounts counts = datanodes_->Counts();
  return counts.expected > 0 || counts.unreported > 0;
}

Status BlockManager::CheckHearsDatanodes() const {
  if (options_.safe_mode_threshold <= 0) return Status::Ok();  // the operator waits for nobody
  MutexLock lock(mu_);
  const DatanodeCounts counts = datanodes_->Counts();
  const bool awaits = AwaitsReports() || counts.AllAreSilent();
  const bool lacks_blocks = replicas_.available() < replicas_.complete();
  const bool missed = counts.heard == 0 ? awaits || lacks_blocks : awaits && lacks_blocks;
  if (!missed) return Status::Ok();
  return UnavailableError("Only " + std::to_string(counts.heard) + " of " +
                          std::to_string(counts.live + counts.expected + counts.dead) +
                          " DataNodes report to this NameNode: wait, or see their logs.");
}

}  // namespace tusk::namenode
