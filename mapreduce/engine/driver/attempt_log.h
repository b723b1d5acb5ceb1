// The ended attempts that a program's time line shows: a few thousand at most. When there are more,
// those of long past stages go first, then the shortest of those that did not fail.
//
// Threads: not thread-safe; the driver's lock guards it.
#pragma once

#include <vector>

#include "mapreduce/engine/plan/program_detail.h"

namespace tusk::mapreduce {

// Status and page show the last stages only: an iterative program has thousands.
inline constexpr int kStagesShown = 200;

class AttemptLog {
 public:
  void Add(AttemptDetail attempt);
  void Fill(ProgramDetail* detail) const;

 private:
  std::vector<AttemptDetail> attempts_;
  int64_t added_ = 0;
};

}  // namespace tusk::mapreduce
