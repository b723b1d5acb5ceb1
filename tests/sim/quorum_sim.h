// One run: three journals, three NameNodes that all want to write, two that follow, and the faults
// that a seed draws. README.md says what must hold.
#pragma once

#include <cstdint>

#include "tests/sim/sim_run.h"

namespace tusk::sim {

// `tell`: prints each fault.
RunResult RunSeed(uint64_t seed, bool tell = false);

}  // namespace tusk::sim
