// Decides whether memory beat the disk, and names the one reason that explains most of it.
//
// A cause is named only if the time that was measured for it is more than half of the difference.
// Otherwise the reason says that no single cause was found.
#pragma once

#include <string>

#include "cli/commands/bench/mode_figures.h"

namespace tusk::cli {

struct ModeVerdict {
  enum class Winner { kMemory, kDisk, kNeither };

  Winner winner = Winner::kNeither;  // It is kNeither too if the difference may be chance.
  double factor = 1;                 // The slower run's time, divided by the faster run's.
  std::string headline;              // "memory is 2.0 times as fast"
  std::string reason;                // One or two sentences.
};

// `runs` is the number of runs of which `disk` and `memory` are the medians.
ModeVerdict JudgeModes(const ModeFigures& disk, const ModeFigures& memory, int runs);

}  // namespace tusk::cli
