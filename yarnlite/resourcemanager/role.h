// Whether this ResourceManager is active or a standby, and the steps from one to the other.
//
//   standby: knows nothing, and asks the journal for a term
//      |  gets the next epoch, which shuts out the writer before; reads the log; restores the core
//      v  once the header of its term is durable
//   active
//      |  a write fails, the journal's lease runs out, or an operator says so
//      v  the core forgets everything
//   standby
//
// A single ResourceManager takes the same steps. Its local journal gives it a term at once.
//
// Owns:    the StateLog of the present term. Borrows the rest, which outlives it.
// Threads: thread-safe. Steps run on the executor, which has one thread.
// Life:    Start -> Stop (or the destructor), which ends the term.
// Fails:   a step that fails leaves a standby, which says why and tries again.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "common/base/clock.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/concurrent/timer.h"
#include "journal/log/journal.h"
#include "yarnlite/resourcemanager/resource_manager.h"
#include "yarnlite/resourcemanager/state/state_log.h"

namespace tusk::yarnlite {

struct RoleStatus {
  uint64_t epoch = 0;        // of our last term
  int64_t terms = 0;         // that this process has begun
  int64_t log_failures = 0;  // how often the log could not be read or written, or its lease ran out
  int64_t state_bytes = 0;
  Status room;   // why submissions are refused
  Status ready;  // why a standby could not become active
};

class ResourceManagerRole {
 public:
  using Done = std::function<void(Status)>;

  struct Dependencies {
    ResourceManager* core = nullptr;
    const Clock* clock = nullptr;
    Timer* timer = nullptr;
    Executor* executor = nullptr;
    StateLogOptions log;
    // The journal in which to ask for the next term. It is used until the next call.
    std::function<journal::Journal*()> open_journal;
    std::function<int64_t()> free_bytes;  // of the log's disk
    // An empty scheduler that puts `epoch` into its container ids.
    std::function<std::unique_ptr<Scheduler>(int64_t epoch)> make_scheduler;
    // After each change of role. NodeManagers that the core does not know have to register again.
    std::function<void()> on_change;
  };

  // The core is a standby's from here on.
  explicit ResourceManagerRole(Dependencies dependencies) : deps_(std::move(dependencies)) {
    deps_.core->EndTerm();
  }
  ~ResourceManagerRole() { Stop(); }

  void Start();
  // The executor must run no work of the log meanwhile: call it there, or after the executor's end.
  void Stop();

  bool active() const { return phase_ == Phase::kActive; }
  RoleStatus status() const EXCLUDES(mu_);

  // `done` hears Ok once we are active, or why the present attempt has failed.
  void BecomeActive(Done done);
  // Leaves the next term to the other ResourceManager for ten seconds.
  void BecomeStandby(Done done);

 private:
  enum class Phase : uint8_t { kStandby, kCandidate, kLoading, kActive };

  // All of these run on the executor.
  void Tick();
  void CheckTerm();
  void MeasureRoom() EXCLUDES(mu_);
  void Campaign();
  void ReadFrom(TxId after, TxId end);
  Status BeginTerm(TxId end);
  void Activate() EXCLUDES(mu_);
  void Fail(const Status& why) EXCLUDES(mu_);
  void StepDown(const Status& why, Duration pause) EXCLUDES(mu_);
  // Goes on with the answer of an asynchronous step, unless it failed or we have stepped down since.
  template <class T>
  std::function<void(StatusOr<T>)> Next(std::function<void(const T&)> next);

  const Dependencies deps_;
  std::atomic<Phase> phase_{Phase::kStandby};
  std::atomic<bool> tick_posted_{false};

  // The executor's alone.
  journal::Journal* journal_ = nullptr;
  int64_t round_ = 0;  // rises whenever we step down
  uint64_t epoch_ = 0;
  StateReplay replay_;
  std::shared_ptr<StateLog> log_;
  std::vector<Done> waiting_;
  Status trouble_;  // with the log, since our last term began
  TimePoint campaigns_from_;
  TimePoint lease_seen_;
  TimePoint room_measured_;

  mutable Mutex mu_;
  RoleStatus status_ GUARDED_BY(mu_);

  TimerHandle timer_;
  WorkGuard guard_;  // last
};

}  // namespace tusk::yarnlite
