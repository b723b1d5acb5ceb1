#include "common/security/rolling_keys.h"

#include "common/security/digest.h"

namespace tusk {

RollingKeys::RollingKeys(const ClusterSecret& secret, std::string_view purpose, Duration interval)
    : root_(secret.DeriveKey(purpose)), interval_minutes_(interval / std::chrono::minutes(1)) {
  CHECK_GT(interval_minutes_, 0);
}

int32_t RollingKeys::IdAt(int64_t wall_millis) const {
  const int64_t minute = std::chrono::milliseconds(wall_millis) / std::chrono::minutes(1);
  return static_cast<int32_t>(minute - minute % interval_minutes_);
}

std::string RollingKeys::Password(int32_t key_id, std::string_view identifier) const {
  const std::string key = root_ + std::to_string(key_id);
  return HmacSha1(key, identifier);
}

}  // namespace tusk
