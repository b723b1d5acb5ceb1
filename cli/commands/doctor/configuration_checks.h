// What can be wrong with the site files by themselves. No I/O.
#pragma once

#include "cli/commands/doctor/findings.h"
#include "common/config/configuration.h"

namespace tusk::cli {

// Looks for values that cannot be read, keys without effect and keys that contradict each other.
// Returns whether all values can be read, which the other checks need.
bool CheckConfiguration(const Configuration& conf, Findings* findings);

}  // namespace tusk::cli
