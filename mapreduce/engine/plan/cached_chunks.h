// Cached partitions that stay encoded in memory: those of serialized storage levels, those of
// Python programs, and replicas.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/macros.h"
#include "mapreduce/engine/plan/task_context.h"

namespace tusk::mapreduce {

// Holds the chunks that would lie on disk.
struct TUSK_EXPORT CachedChunks final : CachedPartition {
  int64_t memory_bytes() const override { return bytes; }
  Status Encode(const std::function<Status(std::string_view)>& append) const override;

  std::vector<std::string> chunks;
  int64_t bytes = 0;
  std::unique_ptr<MemoryShare> share;  // Set where no store has taken over the reservation.
};

// Gathers one partition, in memory and then on disk, as far as its level allows. Without Finish
// nothing is kept.
//
// Threads: the attempt's own.
class TUSK_EXPORT CacheWriter {
 public:
  CacheWriter(TaskContext* task, LineageId node, int partition, StorageLevel level);

  // Returns false when there is no room for this chunk. Then the partition will not be cached.
  StatusOr<bool> Add(std::string chunk);
  // Stores the partition if it is whole, and returns the chunks that Add has taken; nothing when
  // the program has dropped them meanwhile.
  StatusOr<std::optional<CachedHit>> Finish();

 private:
  Status MoveToDisk();
  Status Append(std::string_view chunk);

  TaskContext* const task_;
  const LineageId node_;
  const int partition_;
  const StorageLevel level_;
  std::vector<std::string> chunks_;
  std::unique_ptr<MemoryShare> share_;
  std::unique_ptr<CachedBlockWriter> disk_;
  bool whole_ = true;
};

}  // namespace tusk::mapreduce
