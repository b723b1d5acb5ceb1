#include "namenode/blocks/invalidation_queue.h"

#include <algorithm>
#include <utility>

namespace tusk::namenode {

void InvalidationQueue::Add(NodeIndex node, const Block& block) {
  PerNode& per_node = nodes_[node];
  const auto [it, added] = per_node.entries.try_emplace(block.id, Entry{block});
  if (added) {
    ++size_;
    ++per_node.queued;
    ++queued_;
    return;
  }
  // A later replica of the block is to go too: send again.
  if (it->second.block.generation_stamp < block.generation_stamp) {
    if (it->second.state != State::kQueued) {
      ++per_node.queued;
      ++queued_;
    }
    it->second = Entry{block};
  }
}

void InvalidationQueue::Remove(NodeIndex node, BlockId block) {
  const auto per_node = nodes_.find(node);
  if (per_node == nodes_.end()) return;
  const auto it = per_node->second.entries.find(block);
  if (it == per_node->second.entries.end()) return;
  if (it->second.state == State::kQueued) {
    --per_node->second.queued;
    --queued_;
  }
  per_node->second.entries.erase(it);
  --size_;
}

bool InvalidationQueue::Contains(NodeIndex node, BlockId block) const {
  const auto it = nodes_.find(node);
  return it != nodes_.end() && it->second.entries.count(block) != 0;
}

std::vector<Block> InvalidationQueue::Of(NodeIndex node) const {
  std::vector<Block> blocks;
  if (const auto it = nodes_.find(node); it != nodes_.end()) {
    for (const auto& [id, entry] : it->second.entries) blocks.push_back(entry.block);
  }
  return blocks;
}

bool InvalidationQueue::Covers(NodeIndex node, const Block& replica) const {
  const auto per_node = nodes_.find(node);
  if (per_node == nodes_.end()) return false;
  const auto it = per_node->second.entries.find(replica.id);
  return it != per_node->second.entries.end() &&
         it->second.block.generation_stamp >= replica.generation_stamp;
}

std::vector<Block> InvalidationQueue::Take(NodeIndex node, size_t limit,
                                           const std::function<bool(const Block&)>& may_go) {
  std::vector<Block> blocks;
  const auto it = nodes_.find(node);
  if (it == nodes_.end()) return blocks;
  PerNode& per_node = it->second;
  for (auto& [id, entry] : per_node.entries) {
    if (blocks.size() >= limit || per_node.queued == 0) break;
    if (entry.state != State::kQueued) continue;
    --per_node.queued;
    --queued_;
    if (may_go(entry.block)) {
      entry.state = State::kSent;
      blocks.push_back(entry.block);
    } else {
      entry.state = State::kRefused;
      refused_.emplace_back(node, id);
    }
  }
  return blocks;
}

void InvalidationQueue::Refuse(NodeIndex node, BlockId block) {
  auto& entries = nodes_[node].entries;
  const auto it = entries.find(block);
  if (it == entries.end() || it->second.state != State::kSent) return;
  it->second.state = State::kRefused;
  refused_.emplace_back(node, block);
}

void InvalidationQueue::RetryRefused() {
  for (const auto& [node, block] : std::exchange(refused_, {})) {
    const auto per_node = nodes_.find(node);
    if (per_node == nodes_.end()) continue;
    const auto it = per_node->second.entries.find(block);
    if (it == per_node->second.entries.end() || it->second.state != State::kRefused) continue;
    it->second.state = State::kQueued;
    ++per_node->second.queued;
    ++queued_;
  }
}

std::vector<NodeIndex> InvalidationQueue::NodesWithWork() const {
  std::vector<NodeIndex> nodes;
  for (const auto& [node, per_node] : nodes_) {
    if (per_node.queued > 0) nodes.push_back(node);
  }
  return nodes;
}

void InvalidationQueue::Requeue(NodeIndex node) {
  const auto it = nodes_.find(node);
  if (it == nodes_.end()) return;
  for (auto& [id, entry] : it->second.entries) entry.state = State::kQueued;
  queued_ += it->second.entries.size() - it->second.queued;
  it->second.queued = it->second.entries.size();
}

void InvalidationQueue::ForgetUnsent(NodeIndex node) {
  const auto it = nodes_.find(node);
  if (it == nodes_.end()) return;
  queued_ -= std::exchange(it->second.queued, 0);
  size_ -= std::erase_if(it->second.entries,
                         [](const auto& entry) { return entry.second.state != State::kSent; });
}

void InvalidationQueue::Clear(NodeIndex node) {
  const auto it = nodes_.find(node);
  if (it == nodes_.end()) return;
  size_ -= it->second.entries.size();
  queued_ -= it->second.queued;
  nodes_.erase(it);
}

}  // namespace tusk::namenode
