// Replicas that are to be deleted, per DataNode.
//
// An entry is queued, then sent, and goes when the DataNode reports the deletion. When the node's
// stream breaks, what was sent is queued again. One that may not be sent yet is refused, and queued
// again by RetryRefused.
//
// Threads: not thread-safe; the BlockManager's lock guards it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/protocol/block.h"
#include "namenode/blocks/datanode_descriptor.h"

namespace tusk::namenode {

class InvalidationQueue {
 public:
  // `block`: the replica's generation stamp or a later one; older replicas go too.
  void Add(NodeIndex node, const Block& block);
  // The DataNode has deleted it, or has another replica of it by now.
  void Remove(NodeIndex node, BlockId block);
  bool Contains(NodeIndex node, BlockId block) const;
  std::vector<Block> Of(NodeIndex node) const;
  // Whether what is queued deletes this very replica: its generation stamp or an older one.
  bool Covers(NodeIndex node, const Block& replica) const;

  // Up to `limit` entries to be sent now, of those that `may_go`.
  std::vector<Block> Take(NodeIndex node, size_t limit,
                          const std::function<bool(const Block&)>& may_go);
  // An entry that was taken has not been sent after all.
  void Refuse(NodeIndex node, BlockId block);
  void RetryRefused();
  std::vector<NodeIndex> NodesWithWork() const;

  void Requeue(NodeIndex node);  // what was sent may be lost
  // The node seems to be dead. What was sent may be done all the same when it comes back, so it stays.
  void ForgetUnsent(NodeIndex node);
  void Clear(NodeIndex node);  // another process of the node begins, which knows of nothing

  size_t size() const { return size_; }
  bool HasWork() const { return queued_ > 0; }

 private:
  enum class State : uint8_t { kQueued, kSent, kRefused };
  struct Entry {
    Block block;
    State state = State::kQueued;
  };
  struct PerNode {
    std::unordered_map<BlockId, Entry> entries;
    size_t queued = 0;
  };

  std::map<NodeIndex, PerNode> nodes_;
  size_t size_ = 0;
  size_t queued_ = 0;                                   // over all nodes
  std::vector<std::pair<NodeIndex, BlockId>> refused_;  // some may have gone or changed since
};

}  // namespace tusk::namenode
