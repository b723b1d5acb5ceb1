// Applies what another NameNode writes to the shared log, as soon as it is durable there.
//
//   Start: reads again and again       Pause -> ReadUpTo: the rest, before a turn of our own
//
// Owns:    a place in the timer. Borrows the rest; it outlives this.
// Threads: thread-safe. Edits are applied on the executor; one read is under way at a time.
// Life:    Start and Pause in turns; Stop (or the destructor).
// Fails:   a journal that does not answer is asked again, with one logged line. What will not
//          pass ends it, and one of the two callbacks for that is told.
#pragma once

#include <functional>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/concurrent/timer.h"
#include "namenode/edits/journal.h"
#include "namenode/namesystem/namesystem.h"

namespace tusk::namenode {

class LogFollower {
 public:
  struct Dependencies {
    Journal* journal = nullptr;
    Namesystem* namesystem = nullptr;
    const Clock* clock = nullptr;
    Timer* timer = nullptr;
    Executor* executor = nullptr;
    // Edits were applied, the last of which was written in `epoch`.
    std::function<void(uint64_t epoch)> on_edits;
    // The end of the log was reached, for the first time since Start.
    std::function<void()> on_end_reached;
    // Both as in HaRole::Dependencies.
    std::function<void(Status)> on_needs_image;
    std::function<void(Status)> on_needs_operator;
  };

  explicit LogFollower(Dependencies dependencies);
  ~LogFollower() { Stop(); }

  void Start() EXCLUDES(mu_);
  // `paused` runs when no read is under way any more.
  void Pause(std::function<void()> paused) EXCLUDES(mu_);
  // Applies all edits up to `end`, the last one that is there. Only while paused.
  void ReadUpTo(TxId end, std::function<void(Status)> done);
  void Stop();

  // Whether the end of the log was reached since Start.
  bool end_reached() const EXCLUDES(mu_);
  // Whether reads have brought edits for over a second without reaching the end again.
  bool lags() const EXCLUDES(mu_);
  // Whether the last read has failed.
  bool cannot_read() const EXCLUDES(mu_);

 private:
  void Look() EXCLUDES(mu_);
  void Read(std::function<void(StatusOr<LoggedEdits>)> next);
  // False when that has ended the following.
  bool Apply(const LoggedEdits& edits);
  void Take(const StatusOr<LoggedEdits>& edits) EXCLUDES(mu_);

  const Dependencies deps_;

  mutable Mutex mu_;
  bool running_ GUARDED_BY(mu_) = false;
  bool reading_ GUARDED_BY(mu_) = false;
  bool end_reached_ GUARDED_BY(mu_) = false;
  TimePoint lags_from_ GUARDED_BY(mu_) = TimePoint::max();
  bool unreachable_ GUARDED_BY(mu_) = false;  // The last read has failed, and that is logged.
  TimePoint next_try_ GUARDED_BY(mu_);
  Duration pause_ GUARDED_BY(mu_){std::chrono::milliseconds(5)};  // before the next read
  std::function<void()> paused_ GUARDED_BY(mu_);

  TimerHandle timer_;
  WorkGuard guard_;  // last
};

}  // namespace tusk::namenode
