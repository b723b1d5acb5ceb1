// One run of a whole pair: two NameNodes, three journals, four DataNodes and three clients, and the
// faults that a seed draws. README.md says what must hold.
#pragma once

#include <cstdint>

#include "tests/sim/sim_run.h"

namespace tusk::sim {

// `tell`: prints each fault.
RunResult RunClusterSeed(uint64_t seed, bool tell = false);

}  // namespace tusk::sim
