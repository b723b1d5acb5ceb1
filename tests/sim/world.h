// Virtual time and all that hangs on it: events, clocks that drift, timers, a bad network.
//
// Threads: none. Everything runs inside RunFor, in an order that the seed decides.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/random.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/timer.h"

namespace tusk::sim {

class World {
 public:
  explicit World(uint64_t seed) : random_(seed) {}

  Random& random() { return random_; }
  TimePoint now() const { return now_; }
  bool Chance(double probability) { return random_.UnitInterval() < probability; }
  Duration Between(Duration least, Duration most);
  // How fast some machine's clock runs: up to 5 % too slow or too fast.
  double ClockRate() { return 0.95 + 0.1 * random_.UnitInterval(); }

  // `node`: the machine it happens on; while that is frozen, it waits.
  void After(int node, Duration delay, std::function<void()> work);
  void Freeze(int node, Duration duration);

  // `after_each` is called behind each event.
  void RunFor(Duration duration, const std::function<void()>& after_each);

  // The network: a message from one machine to another.
  void Send(int from, int to, const std::function<void()>& arrive);
  // One of a connection, of which `last` is the newest arrival: in order, and once. False: it has broken.
  bool SendInOrder(int from, int to, TimePoint* last, const std::function<void()>& arrive);
  // What a dead process would still say is not sent.
  void Silence(int node, bool silent) {
    silent_.erase(node);
    if (silent) silent_.insert(node);
  }
  void Cut(int from, int to, Duration duration) { cut_until_[{from, to}] = now_ + duration; }
  void HealAll();
  struct Noise {
    double lost = 0.002;
    double doubled = 0.002;
    double slow = 0.01;  // by up to a second
  };
  Noise noise;
  Noise usual_noise;  // what HealAll goes back to

 private:
  void Thaw(int node);
  bool IsCut(int from, int to) const;

  Random random_;
  TimePoint now_{std::chrono::hours(1)};
  int64_t events_ = 0;
  std::map<std::pair<TimePoint, int64_t>, std::pair<int, std::function<void()>>> queue_;
  std::map<int, TimePoint> frozen_until_;
  std::map<std::pair<int, int>, TimePoint> cut_until_;
  std::set<int> silent_;
};

// A machine's clock. `rate`: how fast it runs, 1 being right.
class DriftingClock final : public Clock {
 public:
  DriftingClock(const World* world, double rate) : world_(world), rate_(rate) {}

  TimePoint Now() const override;
  int64_t WallMillis() const override { return ToMillis(Now().time_since_epoch()); }
  double rate() const { return rate_; }

 private:
  const World* const world_;
  const double rate_;
};

class SimTimer final : public Timer {
 public:
  SimTimer(World* world, int node, double rate) : world_(world), node_(node), rate_(rate) {}

  TimerHandle After(Duration delay, std::function<void()> work) override;
  TimerHandle Every(Duration period, std::function<void()> work) override;

 private:
  void Next(Duration delay, bool again, const std::weak_ptr<WorkGuard>& guard,
            std::function<void()> work);

  World* const world_;
  const int node_;
  const double rate_;
};

class SimExecutor final : public Executor {
 public:
  SimExecutor(World* world, int node) : world_(world), node_(node) {}
  void Post(std::function<void()> work) override {
    world_->After(node_, Duration(0), std::move(work));
  }

 private:
  World* const world_;
  const int node_;
};

}  // namespace tusk::sim
