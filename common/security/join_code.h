// The code by which a new worker fetches the cluster secret and the site files from a NameNode.
//
// A code is an id and a key of 96 bits, which is derived from the cluster secret and the id. The worker
// sends the id and an HMAC under the key. The answer is sealed by AES-256-GCM, so only the code's holder
// can read it and only the cluster can have written it. The id names a token in the registry, which
// decides whether the code has expired or was used. docs/formats/credentials.md has the bytes.
//
// Threads: a value; thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "common/security/cluster_secret.h"
#include "common/security/delegation_token.h"

namespace tusk {

inline constexpr const char* kJoinPath = "/join";
inline constexpr const char* kJoinHeader = "X-Tusk-Join";
inline constexpr int kJoinCodeWrong = 403;  // These two are HTTP statuses.
inline constexpr int kJoinCodeSpent = 410;

class JoinCode {
 public:
  // The code for a token of TokenPurpose::kJoinCode.
  static JoinCode Of(const TokenClaims& claims, const ClusterSecret& secret);
  // Reads Text() as a person has typed it.
  static StatusOr<JoinCode> Parse(std::string_view text);
  // Returns the code whose Proof() this is. kUnauthenticated unless it is one of this cluster's.
  static StatusOr<JoinCode> Verify(std::string_view proof, const ClusterSecret& secret);

  std::string Text() const;
  // The value of kJoinHeader. It does not reveal the key.
  std::string Proof() const;
  // The number of its token.
  int32_t sequence() const;

  std::string Seal(std::string_view message) const;
  // kUnauthenticated unless this code has sealed exactly these bytes.
  StatusOr<std::string> Open(std::string_view sealed) const;

  bool operator==(const JoinCode&) const = default;

 private:
  JoinCode() = default;
  JoinCode(std::string_view id, const ClusterSecret& secret);

  std::string id_;  // Both are in hexadecimal digits.
  std::string key_;
};

}  // namespace tusk
