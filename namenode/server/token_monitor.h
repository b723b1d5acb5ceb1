// Checks tokens against the registry as far as this NameNode's role allows, and has the active one sweep
// the registry.
//
// Owns:    a place in the timer. Borrows the rest; it outlives this.
// Threads: thread-safe. Check never waits for the namesystem's lock. The executor has one thread.
#pragma once

#include <atomic>
#include <functional>

#include "namenode/ha/ha_role.h"
#include "namenode/namesystem/ops/token_ops.h"

namespace tusk::namenode {

class TokenMonitor {
 public:
  // `before_sweep` runs on the executor.
  TokenMonitor(Namesystem* namesystem, const HaRole* role, Timer* timer, Executor* executor,
               std::function<void()> before_sweep);
  void Stop();

  // The RegistryCheck of ServerSecurity. Only the active NameNode declares a token invalid, since
  // clients never retry that. Another answers kStandby, and accepts no token while it is cut off from
  // the log, where it would miss revocations.
  Status Check(const TokenClaims& claims) const;

 private:
  bool FollowsLog() const;
  void Tick();

  Namesystem& ns_;
  const HaRole& role_;
  const std::function<void()> before_sweep_;

  std::atomic<TimePoint> last_current_;  // when the registry was last known to be up to date
  ops::TokenSweeper sweeper_;            // on the executor
  WorkGuard guard_;
  TimerHandle tick_;
};

}  // namespace tusk::namenode
