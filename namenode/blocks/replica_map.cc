#include "namenode/blocks/replica_map.h"

#include <utility>

namespace tusk::namenode {

// ---- storages ---------------------------------------------------------------------------------

StorageIndex ReplicaMap::FindStorage(NodeIndex node, const std::string& uuid) const {
  if (node >= nodes_.size()) return kNoIndex;
  const auto it = nodes_[node].by_uuid.find(uuid);
  return it == nodes_[node].by_uuid.end() ? kNoIndex : it->second;
}

StorageIndex ReplicaMap::StorageOf(NodeIndex node, const std::string& uuid, StorageType type) {
  if (node >= nodes_.size()) nodes_.resize(node + 1);
  const auto index = static_cast<StorageIndex>(storages_.size());
  const auto [known, added] = nodes_[node].by_uuid.try_emplace(uuid, index);
  if (!added) return known->second;
  storages_.push_back({node, uuid, type});
  nodes_[node].all.push_back(index);
  return index;
}

const std::vector<StorageIndex>& ReplicaMap::StoragesOf(NodeIndex node) const {
  static const std::vector<StorageIndex> kNone;
  return node < nodes_.size() ? nodes_[node].all : kNone;
}

int32_t ReplicaMap::CountOn(NodeIndex node) const {
  size_t count = 0;
  for (const StorageIndex storage : StoragesOf(node)) count += blocks_.CountOn(storage);
  return static_cast<int32_t>(count);
}

uint64_t ReplicaMap::RemovalsFrom(NodeIndex node) const {
  uint64_t removals = 0;
  for (const StorageIndex storage : StoragesOf(node)) removals += blocks_.RemovalsFrom(storage);
  return removals;
}

int64_t ReplicaMap::BytesOn(NodeIndex node) const {
  int64_t bytes = 0;
  for (const StorageIndex storage : StoragesOf(node)) bytes += blocks_.BytesOn(storage);
  return bytes;
}

// ---- blocks -----------------------------------------------------------------------------------

void ReplicaMap::Add(const Block& block, InodeId inode, int32_t replication, BlockState state) {
  blocks_.Insert(block, inode, replication, state);
  if (state == BlockState::kComplete) {
    ++complete_;
  } else {
    pipelines_[block.id];
  }
}

void ReplicaMap::Erase(RecordIndex index) {
  const BlockRecord& record = blocks_[index];
  if (record.state == BlockState::kComplete) --complete_;
  SetAvailable(index, false);
  pipelines_.erase(record.block.id);
  corrupt_.Remove(record.block.id);
  excess_.erase(record.block.id);
  blocks_.Erase(index);
}

void ReplicaMap::Complete(RecordIndex index) {
  blocks_[index].state = BlockState::kComplete;
  ++complete_;
  pipelines_.erase(blocks_[index].block.id);
}

void ReplicaMap::Reopen(RecordIndex index) {
  BlockRecord& record = blocks_[index];
  std::vector<StorageIndex> storages;
  for (const ReplicaLink& link : record.replicas) storages.push_back(link.storage);
  for (const StorageIndex storage : storages) blocks_.RemoveReplica(index, storage);
  if (record.state == BlockState::kComplete) --complete_;
  SetAvailable(index, false);
  record.state = BlockState::kUnderConstruction;
  corrupt_.Remove(record.block.id);
  excess_.erase(record.block.id);
}

void ReplicaMap::SetAvailable(RecordIndex index, bool available) {
  if (std::exchange(blocks_[index].has_live, available) == available) return;
  available_ += available ? 1 : -1;
}

// ---- replicas ---------------------------------------------------------------------------------

void ReplicaMap::AddReplica(RecordIndex index, StorageIndex storage) {
  for (const StorageIndex other : StoragesOf(NodeOf(storage))) {
    if (other != storage) blocks_.RemoveReplica(index, other);
  }
  blocks_.AddReplica(index, storage);
}

bool ReplicaMap::RemoveReplica(RecordIndex index, StorageIndex storage) {
  if (!blocks_.RemoveReplica(index, storage)) return false;
  const BlockId id = blocks_[index].block.id;
  corrupt_.Remove(id, NodeOf(storage));
  ForgetExcess(id, NodeOf(storage));
  return true;
}

bool ReplicaMap::MarkCorrupt(RecordIndex index, StorageIndex storage, CorruptReplicas::Mark mark) {
  AddReplica(index, storage);
  return corrupt_.Add(blocks_[index].block.id, NodeOf(storage), std::move(mark));
}

bool ReplicaMap::IsExcess(BlockId block, NodeIndex node) const {
  const auto excess = excess_.find(block);
  return excess != excess_.end() && excess->second.count(node) != 0;
}

void ReplicaMap::ForgetExcess(BlockId block, NodeIndex node) {
  const auto excess = excess_.find(block);
  if (excess == excess_.end()) return;
  excess->second.erase(node);
  if (excess->second.empty()) excess_.erase(excess);
}

// ---- pipelines --------------------------------------------------------------------------------

UnderConstruction* ReplicaMap::PipelineOf(BlockId block) {
  const auto it = pipelines_.find(block);
  return it == pipelines_.end() ? nullptr : &it->second;
}

const UnderConstruction* ReplicaMap::PipelineOf(BlockId block) const {
  return const_cast<ReplicaMap*>(this)->PipelineOf(block);
}

}  // namespace tusk::namenode
