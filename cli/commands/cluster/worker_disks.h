// The slow disks of a local cluster's workers: `tusk cluster start --disk`.
#pragma once

#include <optional>

#include "cli/commands/cluster/cluster_layout.h"
#include "common/io/slow_disk.h"

namespace tusk::cli {

// Returns nullopt when the disks have their real speed.
StatusOr<std::optional<DiskSpeed>> DiskSpeedOf(const ClusterOptions& options);

// Gives each worker from `first` on a new slow disk, or takes away what an earlier start left.
// Call it when the site files are written and before those workers start.
Status PrepareWorkerDisks(const ClusterOptions& options, int first);

}  // namespace tusk::cli
