// Cached partitions of Python programs: pickled batches in the runner's block store. They outlive
// the worker that made them, and a function that changes its argument cannot change the cache.
//
// Threads: the attempt's own.
#pragma once

#include <memory>
#include <string>

#include "mapreduce/engine/plan/task_context.h"
#include "mapreduce/python/streams.h"

namespace tusk::mapreduce::python {

// Returns the batches of the partition, or null when this runner has not got it.
std::unique_ptr<Stream> FindCached(TaskContext& task, LineageId node, int partition);

// Gathers one partition, in memory and then on disk, as far as its level allows. Without Finish
// nothing is kept.
class CacheWriter {
 public:
  CacheWriter(TaskContext* task, const Inputs& inputs);

  // Returns false when there is no room for this batch. Then the partition will not be cached.
  StatusOr<bool> Add(std::string batch);
  // Stores the partition if it is whole, and returns the batches that Add has taken; null when the
  // program has dropped them meanwhile.
  StatusOr<std::unique_ptr<Stream>> Finish();

 private:
  Status MoveToDisk();
  Status Append(std::string_view batch);

  TaskContext* const task_;
  const LineageId node_;
  const int partition_;
  const StorageLevel level_;
  Fields batches_;
  std::unique_ptr<MemoryShare> share_;
  std::unique_ptr<CachedBlockWriter> disk_;
  bool whole_ = true;
};

}  // namespace tusk::mapreduce::python
