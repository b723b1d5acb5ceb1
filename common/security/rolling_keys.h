// The keys that sign one kind of token. They are derived from the cluster secret by purpose and period,
// so no key is ever stored or sent, and a failover loses none.
//
// A key's id is the minute since 1970 at which its period began. So a token can be checked whatever
// the interval is now; its own dates limit its life.
//
// Threads: a value; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/clock.h"
#include "common/security/cluster_secret.h"

namespace tusk {

class RollingKeys {
 public:
  // `interval` is at least a minute.
  RollingKeys(const ClusterSecret& secret, std::string_view purpose, Duration interval);

  // The key that signs at this time.
  int32_t IdAt(int64_t wall_millis) const;
  // HMAC-SHA1 of the identifier, as in Hadoop.
  std::string Password(int32_t key_id, std::string_view identifier) const;

 private:
  std::string root_;
  int64_t interval_minutes_;
};

}  // namespace tusk
