// What lets a client use a DataNode's data port: a token for each block, and a key that opens an
// encrypted connection. The NameNode issues both, and DataNodes issue their own.
//
// Neither has a start date, so the clocks of two machines may differ by almost a whole lifetime.
//
// Threads: thread-safe.
// Fails:   kUnauthenticated / kInvalidBlockToken.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/protocol/block.h"
#include "common/protocol/token.h"
#include "common/security/rolling_keys.h"

namespace tusk {

class Configuration;

// The values are Hadoop's. kCopy includes kWrite, because the token travels on to the copy's target.
enum class BlockAccess : uint8_t { kRead = 1, kWrite = 2, kCopy = 3 };

// No block has this id. With a token for it, the NameNode asks for the length of any replica.
inline constexpr BlockId kAnyBlocksLength{0};

// What a block token's identifier says.
struct BlockClaims {
  int64_t expires_ms = 0;
  int32_t key_id = 0;
  std::string user;
  std::string pool_id;
  BlockId block;
  BlockAccess access = BlockAccess::kRead;
};

StatusOr<BlockClaims> ParseBlockClaims(std::string_view identifier);

// It names no user, and gives access to no block.
struct DataEncryptionKey {
  int32_t key_id = 0;
  std::string pool_id;
  std::string nonce;
  std::string password;
  int64_t replace_at_ms = 0;  // Halfway through its life, since a client's clock may be behind.

  // The user name in the handshake.
  std::string Name() const;
};

class BlockTokens {
 public:
  static StatusOr<std::shared_ptr<const BlockTokens>> Open(const Configuration& conf,
                                                           const ClusterSecret& secret);
  BlockTokens(const ClusterSecret& secret, Duration roll_interval, Duration lifetime,
              const Clock* clock);

  Token Issue(std::string_view user, const ExtendedBlock& block, BlockAccess access) const;
  Status Check(const Token& token, const ExtendedBlock& block, BlockAccess access) const;

  // The steps of Check, for SASL, where the password is proven instead of sent.
  std::string Password(const BlockClaims& claims, std::string_view identifier) const;
  Status CheckExpiry(const BlockClaims& claims) const;
  Status CheckClaims(const BlockClaims& claims, const ExtendedBlock& block,
                     BlockAccess access) const;

  DataEncryptionKey IssueEncryptionKey(const std::string& pool_id) const;
  // Fails if the key with that name has expired.
  StatusOr<std::string> EncryptionPassword(std::string_view name) const;

 private:
  const RollingKeys token_keys_;
  const RollingKeys encryption_keys_;
  const int64_t lifetime_ms_;
  const Clock* const clock_;
};

}  // namespace tusk
