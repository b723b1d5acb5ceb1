// The attempts that one runner has been given and has not reported on yet.
//
// Attempts that share a slot have consecutive serials and run in their order, so the first of them
// that is left is the one at work.
// Threads: not thread-safe; the driver's lock guards it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/base/clock.h"
#include "mapreduce/engine/plan/task.h"

namespace tusk::mapreduce {

struct RunningAttempt {
  TaskAttemptId id;
  int64_t slot = 0;  // The serial of the attempt that took the slot.
  bool speculative = false;
  std::optional<TimePoint> begun;  // It is empty while a follower waits.
  double progress = 0;
  TimePoint moved{};  // The progress has last changed then.

  // Estimates the time to its end from its progress. Returns nothing if that says too little.
  std::optional<Duration> Left(TimePoint now) const;
};

class RunningAttempts {
 public:
  struct Ended {
    RunningAttempt attempt;
    bool frees_slot = false;
  };

  // Adds the task and its followers.
  void Add(const TaskSpec& spec, bool speculative, TimePoint now);
  // Unknown serials are ignored by these two.
  void SetProgress(int64_t serial, double fraction, TimePoint now);
  std::optional<Ended> End(int64_t serial, TimePoint now);

  bool empty() const { return attempts_.empty(); }
  std::vector<RunningAttempt> AtWork() const { return Where(/*begun=*/true); }
  std::vector<RunningAttempt> Waiting() const { return Where(/*begun=*/false); }

 private:
  std::vector<RunningAttempt> Where(bool begun) const;

  std::map<int64_t, RunningAttempt> attempts_;
};

}  // namespace tusk::mapreduce
