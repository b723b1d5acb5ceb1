#include "mapreduce/python/session_key.h"

#include <unistd.h>

#include <cstdlib>

#include "common/base/random.h"
#include "common/security/credentials.h"
#include "common/security/digest.h"
#include "mapreduce/client/container_launch.h"

namespace tusk::mapreduce::python {
namespace {

constexpr size_t kSessionKeyBytes = 32;

StatusOr<Credentials> ApplicationCredentials() {
  const char* const session = std::getenv(kSessionVariable);
  if (session == nullptr) return ProcessCredentials();
  const std::string path = std::string(session) + "/" + kSessionCredentials;
  if (::access(path.c_str(), F_OK) != 0) return Credentials();
  return ReadCredentialsFile(path);
}

StatusOr<Fields> MakeSessionKey() {
  ASSIGN_OR_RETURN(const Credentials credentials, ApplicationCredentials());
  const auto secret = credentials.secrets.find(kApplicationSecret);
  if (secret == credentials.secrets.end()) return Fields{SecureRandomBytes(kSessionKeyBytes)};
  return Fields{HmacSha256(secret->second, "tusk.session.ports")};
}

}  // namespace

StatusOr<Fields> AnswerSessionKey() {
  static const StatusOr<Fields> key = MakeSessionKey();
  return key;
}

}  // namespace tusk::mapreduce::python
