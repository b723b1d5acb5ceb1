#include "tests/sim/world.h"

#include <algorithm>

namespace tusk::sim {

using std::chrono::microseconds;
using std::chrono::milliseconds;

Duration World::Between(Duration least, Duration most) {
  return least + Duration(static_cast<int64_t>(
                     random_.Below(static_cast<uint64_t>((most - least).count()) + 1)));
}

void World::After(int node, Duration delay, std::function<void()> work) {
  queue_.emplace(std::pair(now_ + delay, ++events_), std::pair(node, std::move(work)));
}

void World::Freeze(int node, Duration duration) {
  Thaw(node);
  frozen_until_[node] = now_ + duration;
}

// What waits for the end of the freeze happens now, or later messages of a connection would overtake it.
void World::Thaw(int node) {
  const TimePoint until = std::exchange(frozen_until_[node], TimePoint());
  if (until <= now_) return;
  auto next = queue_.lower_bound({until, 0});
  while (next != queue_.end() && next->first.first == until) {
    const auto waiting = next++;
    if (waiting->second.first != node) continue;
    auto event = queue_.extract(waiting);
    event.key().first = now_;
    queue_.insert(std::move(event));
  }
}

void World::RunFor(Duration duration, const std::function<void()>& after_each) {
  const TimePoint end = now_ + duration;
  while (!queue_.empty() && queue_.begin()->first.first <= end) {
    auto event = queue_.extract(queue_.begin());
    now_ = event.key().first;
    const auto frozen = frozen_until_.find(event.mapped().first);
    if (frozen != frozen_until_.end() && frozen->second > now_) {
      event.key().first = frozen->second;
      queue_.insert(std::move(event));
      continue;
    }
    event.mapped().second();
    after_each();
  }
  now_ = end;
}

bool World::IsCut(int from, int to) const {
  const auto cut = cut_until_.find({from, to});
  return silent_.contains(from) || (cut != cut_until_.end() && cut->second > now_);
}

bool World::SendInOrder(int from, int to, TimePoint* last, const std::function<void()>& arrive) {
  if (Chance(noise.lost) || IsCut(from, to)) return false;
  const Duration delay = Chance(noise.slow) ? Between(milliseconds(1), milliseconds(1000))
                                            : Between(microseconds(50), microseconds(2000));
  *last = std::max(*last + Duration(1), now_ + delay);
  After(to, *last - now_, arrive);
  return true;
}

void World::Send(int from, int to, const std::function<void()>& arrive) {
  const int copies = Chance(noise.doubled) ? 2 : 1;
  for (int i = 0; i < copies; ++i) {
    const bool lost = Chance(noise.lost);
    const Duration delay = Chance(noise.slow) ? Between(milliseconds(1), milliseconds(1000))
                                              : Between(microseconds(50), microseconds(2000));
    if (lost || IsCut(from, to)) continue;
    After(to, delay, arrive);
  }
}

void World::HealAll() {
  cut_until_.clear();
  for (const auto& [node, until] : frozen_until_) Thaw(node);
  noise = usual_noise;
}

TimePoint DriftingClock::Now() const {
  return TimePoint(Duration(
      static_cast<int64_t>(static_cast<double>(world_->now().time_since_epoch().count()) * rate_)));
}

TimerHandle SimTimer::After(Duration delay, std::function<void()> work) {
  auto guard = std::make_shared<WorkGuard>();
  Next(delay, false, guard, guard->Wrap(std::move(work)));
  return TimerHandle(std::move(guard));
}

TimerHandle SimTimer::Every(Duration period, std::function<void()> work) {
  auto guard = std::make_shared<WorkGuard>();
  Next(period, true, guard, guard->Wrap(std::move(work)));
  return TimerHandle(std::move(guard));
}

void SimTimer::Next(Duration delay, bool again, const std::weak_ptr<WorkGuard>& guard,
                    std::function<void()> work) {
  const Duration real(static_cast<int64_t>(static_cast<double>(delay.count()) / rate_));
  world_->After(node_, real, [this, delay, again, guard, work = std::move(work)] {
    if (guard.expired()) return;
    work();
    if (again) Next(delay, again, guard, work);
  });
}

}  // namespace tusk::sim
