// The job that makes replicas of cached partitions. A shuffle carries them: its map tasks run where
// the partitions lie, and it has one reader on each runner that is to get some.
#pragma once

#include <vector>

#include "mapreduce/engine/driver/cache_replicas.h"
#include "mapreduce/engine/plan/engine.h"

namespace tusk::mapreduce {

// Adds the job's two nodes to the lineage. The job computes nothing: a partition that has left its
// runner meanwhile is not copied.
StatusOr<JobRequest> CopyJob(Engine& engine, const std::vector<PartitionCopy>& copies);

}  // namespace tusk::mapreduce
