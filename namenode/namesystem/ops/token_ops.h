// Issuing, renewing, revoking and purging tokens. The edge decides who may ask for which.
//
// These work in safe mode too, so that people can log in to read, but not while the log's disk is full.
//
// Threads: the functions are thread-safe, and take the context's lock themselves.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "namenode/namesystem/op_context.h"

namespace tusk::namenode::ops {

inline constexpr Duration kDelegationRenewInterval = std::chrono::hours(24);
// For each user and purpose.
inline constexpr size_t kMaxJobTokens = 20'000;
inline constexpr size_t kMaxOtherTokens = 1000;

struct IssueArgs {
  std::string owner;
  TokenPurpose purpose = TokenPurpose::kUser;
  std::string renewer;
  std::string label;
  int64_t life_ms = 0;  // until its max date; for a job's token, until its next renewal
};

// A job's token with the same owner and label is renewed and returned instead of a new one. A Unix
// login's is returned while half of `life_ms` is left. A revoked user gets only a token of kUser, which
// admits that user again.
StatusOr<Credentials> IssueToken(OpContext& ns, const IssueArgs& args, const RollingKeys& keys)
    EXCLUDES(ns.mu);
// For a live token of kDelegation. Returns when it now expires.
StatusOr<int64_t> RenewToken(OpContext& ns, const TokenClaims& claims) EXCLUDES(ns.mu);

// These return the tokens that were live until now. So of several callers, only one gets each.
StatusOr<std::vector<StoredToken>> RevokeTokens(OpContext& ns, const TokenRegistry::Filter& filter)
    EXCLUDES(ns.mu);
StatusOr<std::vector<StoredToken>> RevokeUser(OpContext& ns, const std::string& user)
    EXCLUDES(ns.mu);

// Ends the tokens up to `last_sequence`, for a namespace that may have lost revocations. A user's login
// file leaves an entry for which nobody has a token, so that `tusk users renew --all` knows who had one.
Status EndEarlierTokens(OpContext& ns, int32_t last_sequence) EXCLUDES(ns.mu);

// Suspends the jobs' tokens that nobody renews, and purges the tokens that can no longer be used.
//
// It counts the sweeps that found a job's token overdue, rather than the time. So the ResourceManager has
// ten minutes to renew it after any outage of the NameNode.
//
// Threads: one sweep at a time.
class TokenSweeper {
 public:
  static constexpr Duration kInterval = std::chrono::seconds(5);
  static constexpr int kGraceSweeps = std::chrono::minutes(10) / kInterval;
  // How long after its expiry a suspended token can still be renewed.
  static constexpr Duration kSuspendedRetention = std::chrono::days(7);

  void Sweep(OpContext& ns) EXCLUDES(ns.mu);

 private:
  Status SuspendOverdue(OpContext& ns) REQUIRES(ns.mu);

  std::map<int32_t, int> overdue_sweeps_;  // by sequence number
};

}  // namespace tusk::namenode::ops
