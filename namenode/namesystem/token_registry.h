// The tokens that the NameNode has issued, and the users who are revoked. It holds no password.
//
// A revoked token is removed. So a correctly signed token that is not here is not valid.
//
// Threads: thread-safe; its lock comes after the namesystem's. It changes only under the namesystem's
//          writer lock, and is read without that.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/concurrent/mutex.h"
#include "common/security/delegation_token.h"

namespace tusk::proto::edits {
class TokenEntry;
}

namespace tusk::namenode {

// The max date of a job's token: 2200-01-01, which the date types of all stock clients can hold.
inline constexpr int64_t kNoMaxDateMs = 7'258'118'400'000;

struct StoredToken : TokenRecord {
  // A job's token does not expire by the clock, since it cannot be renewed while the NameNode is down.
  // The TokenSweeper suspends it instead, until its next renewal.
  bool suspended = false;

  bool IsLive(int64_t now_ms) const {
    return purpose == TokenPurpose::kJob ? !suspended : now_ms <= expires_ms;
  }
};

StoredToken FromTokenEntry(const proto::edits::TokenEntry& entry);
proto::edits::TokenEntry ToTokenEntry(const StoredToken& token);

class TokenRegistry {
 public:
  using Filter = std::function<bool(const StoredToken&)>;
  struct Changes {
    std::set<int32_t> tokens;
    std::set<std::string> users;
  };

  // Whether a correctly signed token logs its owner in. kInvalidToken says why not; a suspended token
  // gets kRetriable.
  Status Check(const TokenClaims& claims, int64_t now_ms) const EXCLUDES(mu_);

  std::optional<StoredToken> Find(int32_t sequence) const EXCLUDES(mu_);
  // In the order of issue. `filter` runs under the lock.
  std::vector<StoredToken> Select(const Filter& filter) const EXCLUDES(mu_);
  bool IsRevoked(const std::string& user) const EXCLUDES(mu_);
  std::set<std::string> revoked_users() const EXCLUDES(mu_);
  int32_t last_sequence() const EXCLUDES(mu_);
  // Tokens and revoked users.
  int64_t record_count() const EXCLUDES(mu_);

  void Put(StoredToken token) EXCLUDES(mu_);
  void Remove(int32_t sequence) EXCLUDES(mu_);
  void SetRevoked(const std::string& user, bool revoked) EXCLUDES(mu_);

  // What was put so far came from an image, whose tag has `last_sequence`.
  void FinishLoad(int32_t last_sequence) EXCLUDES(mu_);
  // What has changed since the last call, for a checkpoint.
  Changes TakeChanges() EXCLUDES(mu_);

 private:
  const char* WhyMissing(const TokenClaims& claims) const EXCLUDES(mu_);

  mutable SharedMutex mu_;
  std::map<int32_t, StoredToken> tokens_ GUARDED_BY(mu_);  // by sequence number
  std::set<std::string> revoked_users_ GUARDED_BY(mu_);
  int32_t last_sequence_ GUARDED_BY(mu_) = 0;
  Changes changes_ GUARDED_BY(mu_);
};

}  // namespace tusk::namenode
