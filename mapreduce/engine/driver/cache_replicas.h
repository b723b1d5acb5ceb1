// Decides which cached partitions are copied from where to where, for storage levels with replicas.
//
// A partition is due when it has been computed, and when a runner has come or gone. It gets one try
// each time: a copy for which there is no room is not made again after every job.
//
// Threads: not thread-safe; the driver's lock guards it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "mapreduce/engine/driver/cache_locations.h"

namespace tusk::mapreduce {

struct PartitionCopy {
  NodePartition partition;
  StorageLevel level;
  RunnerId from;
  RunnerId to;
};

class CacheReplicas {
 public:
  using Hosts = std::map<RunnerId, std::string>;  // It has the runners that take tasks.

  void Computed(NodePartition partition, StorageLevel level, int64_t bytes);
  void RunnersChanged() { due_.merge(tried_); }
  void Forget(LineageId node);

  // Returns the next copies to make: those of one partition, and of more until `bytes` are reached.
  // They go to other hosts where there are some, and to all runners in turn.
  std::vector<PartitionCopy> TakeRound(const CacheLocations& locations, const Hosts& hosts,
                                       int64_t bytes);

 private:
  struct Replicated {
    StorageLevel level;
    int64_t bytes = 0;
  };

  // `hosts` must have a runner that is not among the holders.
  RunnerId NextTarget(const Hosts& holders, const Hosts& hosts);

  std::map<NodePartition, Replicated> due_;
  std::map<NodePartition, Replicated> tried_;
  std::map<RunnerId, int64_t> copies_given_;
};

}  // namespace tusk::mapreduce
