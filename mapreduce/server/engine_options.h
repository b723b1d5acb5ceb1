// Reads a job's configuration into the options of the engine's cores, alike for a cluster and for
// a program that runs on its own machine. A value that cannot be read is kInvalidArgument.
#pragma once

#include "common/base/status.h"
#include "common/config/configuration.h"
#include "mapreduce/engine/driver/driver.h"
#include "mapreduce/engine/shuffle/shuffle_service.h"

namespace tusk::mapreduce {

// The caller adds who the application is.
StatusOr<DriverOptions> DriverOptionsOf(const Configuration& configuration);

// The caller adds where outputs lie and who hands them out. `budget_bytes` is the ledger's.
StatusOr<ShuffleServiceOptions> ShuffleOptionsOf(const Configuration& configuration,
                                                 int64_t budget_bytes, int slots);

// In a Python program half of a runner's budget is for its workers. Takes that half from
// `budget_bytes` and returns the share of one slot; in other programs it returns 0.
int64_t SetAsideForPython(const Configuration& configuration, int slots, int64_t* budget_bytes);

}  // namespace tusk::mapreduce
