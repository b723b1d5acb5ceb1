#include "mapreduce/engine/driver/running_attempts.h"

#include <algorithm>

namespace tusk::mapreduce {

std::optional<Duration> RunningAttempt::Left(TimePoint now) const {
  if (!(progress >= 0.01 && progress < 1)) return std::nullopt;
  // One that has stood still for as long as it has worked may hang. Progress is heard once a second.
  if (now - moved > std::max<Duration>(std::chrono::seconds(2), moved - *begun))
    return std::nullopt;
  return std::chrono::duration_cast<Duration>((now - *begun) * (1 / progress - 1));
}

void RunningAttempts::Add(const TaskSpec& spec, bool speculative, TimePoint now) {
  const int64_t slot = spec.id.serial;
  attempts_[slot] = {spec.id, slot, speculative, now};
  for (const TaskSpec& follower : spec.followers)
    attempts_[follower.id.serial] = {follower.id, slot};
}

void RunningAttempts::SetProgress(int64_t serial, double fraction, TimePoint now) {
  const auto it = attempts_.find(serial);
  if (it == attempts_.end() || it->second.progress == fraction) return;
  it->second.progress = fraction;
  it->second.moved = now;
}

std::optional<RunningAttempts::Ended> RunningAttempts::End(int64_t serial, TimePoint now) {
  const auto it = attempts_.find(serial);
  if (it == attempts_.end()) return std::nullopt;
  Ended ended{it->second};
  const auto next = attempts_.erase(it);
  if (!ended.attempt.begun.has_value()) return ended;
  ended.frees_slot = next == attempts_.end() || next->second.slot != ended.attempt.slot;
  if (!ended.frees_slot) next->second.begun = now;
  return ended;
}

std::vector<RunningAttempt> RunningAttempts::Where(bool begun) const {
  std::vector<RunningAttempt> found;
  for (const auto& [serial, attempt] : attempts_) {
    if (attempt.begun.has_value() == begun) found.push_back(attempt);
  }
  return found;
}

}  // namespace tusk::mapreduce
