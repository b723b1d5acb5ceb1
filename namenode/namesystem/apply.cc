// What an edit does, once it is known to fit (check_edit.cc).
#include "namenode/namesystem/apply.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "namenode/edits/skip_ids.h"
#include "namenode/namesystem/namespace_state.h"
#include "proto/tusk/edits.pb.h"

namespace tusk::namenode {
namespace {

namespace edits = proto::edits;

Inode* At(NamespaceState* state, int64_t id) {
  return state->directory.FindRaw(InodeId(id));
}

BlockEntry FromRecord(const edits::BlockRecord& record) {
  BlockEntry block;
  block.id = BlockId(record.id());
  block.generation_stamp = GenerationStamp(record.generation_stamp());
  block.num_bytes = static_cast<uint64_t>(record.length());
  block.set_state(static_cast<BlockState>(std::min(record.state(), 2u)));
  return block;
}

void SawGenerationStamp(NamespaceState* state, GenerationStamp stamp) {
  state->last_generation_stamp = std::max(state->last_generation_stamp, stamp);
}

Inode* AddInode(const NewInode& from, int64_t time_ms, NamespaceState* state) {
  state->last_inode = from.id;
  Inode* const made = state->directory.Add(from);
  state->directory.SetTimes(state->directory.Get(made->parent), time_ms, -1);
  return made;
}

template <class Directories>
void AddDirectories(const Directories& directories, int64_t time_ms, NamespaceState* state) {
  for (const edits::NewDirectory& made : directories) {
    AddInode({.id = InodeId(made.inode_id()),
              .parent = InodeId(made.parent_id()),
              .name = made.name(),
              .directory = true,
              .owner = made.owner(),
              .group = made.group(),
              .permission = {static_cast<uint16_t>(made.permission())},
              .mtime_ms = time_ms},
             time_ms, state);
  }
}

void DetachInode(int64_t id, NamespaceState* state) {
  Inode* const inode = At(state, id);
  // Leases below go when the inodes are freed; this one at once, as its client may ask again.
  if (inode->open) state->leases.Remove(inode->id);
  state->directory.Detach(inode);
}

// The image keeps the pipeline too, so that a lease recovery after a restart knows whom to ask.
template <class Nodes>
void SetPipeline(Inode* file, const Nodes& nodes, NamespaceState* state) {
  std::vector<std::string> uuids;
  uuids.reserve(static_cast<size_t>(nodes.size()));
  for (const edits::PipelineNode& node : nodes) uuids.push_back(node.datanode_uuid());
  state->directory.SetPipeline(file, std::move(uuids));
}

template <class Nodes>
std::vector<PipelineNode> PipelineOf(const Nodes& nodes) {
  std::vector<PipelineNode> pipeline;
  pipeline.reserve(static_cast<size_t>(nodes.size()));
  for (const edits::PipelineNode& node : nodes) {
    pipeline.push_back({node.datanode_uuid(), node.storage_uuid()});
  }
  return pipeline;
}

BlockEntry SetLastBlock(Inode* file, const edits::BlockRecord& record, NamespaceState* state) {
  const BlockEntry block = FromRecord(record);
  state->directory.SetBlock(file, file->blocks.size() - 1, block);
  SawGenerationStamp(state, block.generation_stamp);
  return block;
}

// The block at `position` is complete from now on, if it was not.
void CompleteBlock(Inode* file, uint32_t position, NamespaceState* state, BlockChanges* changes) {
  BlockEntry block = file->blocks[position];
  if (block.complete()) return;
  block.set_state(BlockState::kComplete);
  state->directory.SetBlock(file, position, block);
  changes->push_back(BlockCompleted{block.ToBlock()});
}

void RemoveLastBlock(Inode* file, NamespaceState* state, BlockChanges* changes) {
  changes->push_back(BlocksRemoved{{file->blocks.back().id}});
  state->directory.RemoveLastBlock(file);
}

void CloseInode(Inode* file, int64_t time_ms, NamespaceState* state, BlockChanges* changes) {
  Directory& directory = state->directory;
  for (uint32_t i = 0; i < file->blocks.size(); ++i) CompleteBlock(file, i, state, changes);
  state->leases.Remove(file->id);
  directory.SetClosed(file);
  directory.SetTimes(file, time_ms, -1);
}

void Apply(const edits::CreateFile& op, NamespaceState* state) {
  if (op.has_overwritten_id()) DetachInode(op.overwritten_id(), state);
  AddDirectories(op.directories(), op.time_ms(), state);
  Inode* const file = AddInode({.id = InodeId(op.inode_id()),
                                .parent = InodeId(op.parent_id()),
                                .name = op.name(),
                                .owner = op.owner(),
                                .group = op.group(),
                                .permission = {static_cast<uint16_t>(op.permission())},
                                .mtime_ms = op.time_ms(),
                                .atime_ms = op.time_ms(),
                                .replication = static_cast<int32_t>(op.replication()),
                                .block_size = op.block_size()},
                               op.time_ms(), state);
  state->directory.SetOpen(file, {op.client_name(), op.client_host(), 0});
  state->leases.Add(op.client_name(), file->id);
}

void Apply(const edits::AddBlock& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  if (op.has_previous()) {
    const uint32_t count = file->blocks.size();
    // addBlock is allowed only when the block before `previous` is complete.
    if (count > 1) CompleteBlock(file, count - 2, state, changes);
    changes->push_back(BlockCommitted{SetLastBlock(file, op.previous(), state).ToBlock()});
  }
  const BlockEntry block = FromRecord(op.block());
  state->directory.AddBlock(file, block);
  SetPipeline(file, op.pipeline(), state);
  state->last_block = block.id;
  SawGenerationStamp(state, block.generation_stamp);
  changes->push_back(
      BlockAdded{block.ToBlock(), file->id, file->replication, PipelineOf(op.pipeline())});
}

void Apply(const edits::UpdateLastBlock& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  const GenerationStamp before = file->blocks.back().generation_stamp;
  const BlockEntry last = SetLastBlock(file, op.block(), state);
  if (last.state() != BlockState::kUnderConstruction) {
    changes->push_back(BlockCommitted{last.ToBlock()});
  } else if (op.pipeline_size() > 0 || last.generation_stamp != before) {
    SetPipeline(file, op.pipeline(), state);
    changes->push_back(PipelineChanged{last.ToBlock(), PipelineOf(op.pipeline())});
  }  // else only a length that fsync has made visible
}

void Apply(const edits::CloseFile& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  if (op.has_dropped_block_id()) RemoveLastBlock(file, state, changes);
  if (op.has_last()) {
    const BlockEntry last = SetLastBlock(file, op.last(), state);
    if (last.complete()) changes->push_back(BlockCompleted{last.ToBlock()});
  }
  CloseInode(file, op.time_ms(), state, changes);
}

void Apply(const edits::ReopenFile& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  if (op.has_last()) {
    changes->push_back(
        BlockReopened{SetLastBlock(file, op.last(), state).id, PipelineOf(op.pipeline())});
  }
  state->directory.SetOpen(file, {op.client_name(), op.client_host(), 0});
  SetPipeline(file, op.pipeline(), state);
  state->leases.Add(op.client_name(), file->id);
}

void Apply(const edits::StartRecovery& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  const GenerationStamp recovery_id(op.recovery_id());
  state->leases.Reassign(file->id, op.holder());
  state->directory.SetRecovery(file, op.holder(), op.recovery_id());
  SawGenerationStamp(state, recovery_id);
  if (!file->blocks.empty() && !file->blocks.back().complete()) {
    changes->push_back(
        RecoveryBegun{file->blocks.back().id, recovery_id, file->blocks.back().length()});
  }
}

void Apply(const edits::SynchronizeBlock& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  if (op.delete_block()) {
    RemoveLastBlock(file, state, changes);
  } else {
    const BlockEntry last = SetLastBlock(file, op.block(), state);
    changes->push_back(BlockSynchronized{last.ToBlock(), PipelineOf(op.replicas())});
    if (last.complete()) changes->push_back(BlockCompleted{last.ToBlock()});
  }
  if (op.close_file()) CloseInode(file, op.time_ms(), state, changes);
}

void Apply(const edits::Rename& op, NamespaceState* state) {
  Directory& directory = state->directory;
  Inode* const inode = At(state, op.inode_id());
  Inode* const parent = At(state, op.parent_id());
  if (op.has_overwritten_id()) DetachInode(op.overwritten_id(), state);
  directory.SetTimes(directory.Get(inode->parent), op.time_ms(), -1);
  directory.Move(inode, parent, op.name());
  directory.SetTimes(parent, op.time_ms(), -1);
}

void Apply(const edits::Delete& op, NamespaceState* state) {
  Inode* const parent = state->directory.Get(At(state, op.inode_id())->parent);
  DetachInode(op.inode_id(), state);
  state->directory.SetTimes(parent, op.time_ms(), -1);
}

void Apply(const edits::SetReplication& op, NamespaceState* state, BlockChanges* changes) {
  Inode* const file = At(state, op.inode_id());
  state->directory.SetReplication(file, static_cast<int32_t>(op.replication()));
  ReplicationChanged change{.replication = file->replication};
  for (const BlockEntry& block : file->blocks) change.blocks.push_back(block.id);
  changes->push_back(std::move(change));
}

void Apply(const edits::SetOwner& op, NamespaceState* state) {
  state->directory.SetOwner(At(state, op.inode_id()), op.has_owner() ? &op.owner() : nullptr,
                            op.has_group() ? &op.group() : nullptr);
}

void Apply(const edits::SetTimes& op, NamespaceState* state) {
  state->directory.SetTimes(At(state, op.inode_id()), op.has_mtime_ms() ? op.mtime_ms() : -1,
                            op.has_atime_ms() ? op.atime_ms() : -1);
}

void Apply(const edits::RegisterDatanode& op, NamespaceState* state, BlockChanges* changes) {
  DatanodeId id{op.ip_addr(),   op.host_name(), op.uuid(),
                op.xfer_port(), op.info_port(), op.ipc_port()};
  state->changed_datanodes.push_back(id.uuid);
  state->datanodes[op.uuid()] = id;
  changes->push_back(DatanodeJoined{std::move(id)});
}

void Apply(const edits::SkipIds& op, NamespaceState* state, BlockChanges* changes) {
  const SkippedIds now{.after_block = state->last_block,
                       .last_block = BlockId(op.last_block_id()),
                       .after_stamp = state->last_generation_stamp,
                       .last_stamp = GenerationStamp(op.last_generation_stamp())};
  AddSkipped(now, &state->skipped);
  state->last_block = now.last_block;
  SawGenerationStamp(state, now.last_stamp);
  changes->push_back(IdsSkipped{state->skipped});
}

void ApplyOne(const edits::EditOp& op, NamespaceState* state, BlockChanges* changes) {
  Directory& directory = state->directory;
  switch (op.op_case()) {
    case edits::EditOp::kMakeDirectories:
      return AddDirectories(op.make_directories().directories(), op.make_directories().time_ms(),
                            state);
    case edits::EditOp::kCreateFile:
      return Apply(op.create_file(), state);
    case edits::EditOp::kAddBlock:
      return Apply(op.add_block(), state, changes);
    case edits::EditOp::kAbandonBlock:
      return RemoveLastBlock(At(state, op.abandon_block().inode_id()), state, changes);
    case edits::EditOp::kUpdateLastBlock:
      return Apply(op.update_last_block(), state, changes);
    case edits::EditOp::kCloseFile:
      return Apply(op.close_file(), state, changes);
    case edits::EditOp::kReopenFile:
      return Apply(op.reopen_file(), state, changes);
    case edits::EditOp::kAllocateGenerationStamp:
      return SawGenerationStamp(state,
                                GenerationStamp(op.allocate_generation_stamp().generation_stamp()));
    case edits::EditOp::kStartRecovery:
      return Apply(op.start_recovery(), state, changes);
    case edits::EditOp::kSynchronizeBlock:
      return Apply(op.synchronize_block(), state, changes);
    case edits::EditOp::kRename:
      return Apply(op.rename(), state);
    case edits::EditOp::kDelete:
      return Apply(op.delete_(), state);
    case edits::EditOp::kSetReplication:
      return Apply(op.set_replication(), state, changes);
    case edits::EditOp::kSetPermission:
      return directory.SetPermission(At(state, op.set_permission().inode_id()),
                                     {static_cast<uint16_t>(op.set_permission().permission())});
    case edits::EditOp::kSetOwner:
      return Apply(op.set_owner(), state);
    case edits::EditOp::kSetTimes:
      return Apply(op.set_times(), state);
    case edits::EditOp::kRegisterDatanode:
      return Apply(op.register_datanode(), state, changes);
    case edits::EditOp::kSkipIds:
      return Apply(op.skip_ids(), state, changes);
    case edits::EditOp::kReleaseReplicas:
      state->skipped.clear();
      changes->push_back(IdsSkipped{});
      return;
    case edits::EditOp::kRaiseFeatureLevel:
      state->feature_level = std::max(state->feature_level, op.raise_feature_level());
      return;
    case edits::EditOp::kSetSafeMode:
      state->decisions.safe_mode = op.set_safe_mode();
      return;
    case edits::EditOp::kSetRetired:
      state->decisions.retired.assign(op.set_retired().entries().begin(),
                                      op.set_retired().entries().end());
      return;
    case edits::EditOp::OP_NOT_SET:
      break;
  }
  CHECK(false) << "an edit that was not checked";
}

// What a retry of the call needs to be answered alike, and no more: entries stay for minutes, a
// million of them.
std::string AnswerOf(const edits::EditOp& op) {
  edits::EditOp answer;
  if (op.has_create_file()) {
    const edits::CreateFile& from = op.create_file();
    edits::CreateFile* const create = answer.mutable_create_file();
    create->set_inode_id(from.inode_id());
    create->set_permission(from.permission());
    create->set_owner(from.owner());
    create->set_group(from.group());
    create->set_time_ms(from.time_ms());
    create->set_replication(from.replication());
    create->set_block_size(from.block_size());
  } else if (op.has_reopen_file()) {
    const edits::ReopenFile& from = op.reopen_file();
    answer.mutable_reopen_file()->set_inode_id(from.inode_id());
    if (from.has_last()) *answer.mutable_reopen_file()->mutable_last() = from.last();
    *answer.mutable_reopen_file()->mutable_pipeline() = from.pipeline();
  } else {
    return {};
  }
  return answer.SerializeAsString();
}

}  // namespace

BlockChanges ApplyCheckedEdit(const edits::EditOp& op, NamespaceState* state) {
  const BlockId last_block = state->last_block;
  const GenerationStamp last_stamp = state->last_generation_stamp;
  BlockChanges changes;
  ApplyOne(op, state, &changes);
  if (state->last_block != last_block || state->last_generation_stamp != last_stamp) {
    changes.push_back(IdsGivenOut{state->last_block, state->last_generation_stamp});
  }
  if (op.has_retry()) {
    state->retries.Add({RetryCache::Key(op.retry().client_id(), op.retry().call_id()),
                        op.retry().time_ms(), AnswerOf(op)});
  }
  return changes;
}

StatusOr<BlockChanges> ApplyEdit(const edits::EditOp& op, NamespaceState* state) {
  RETURN_IF_ERROR(CheckEdit(op, *state));
  return ApplyCheckedEdit(op, state);
}

}  // namespace tusk::namenode
