// Signs the tokens of application attempts and their containers (yarnlite/wire/tokens.h).
//
// Owns:    the keys. Borrows the clock.
// Threads: thread-safe.
#pragma once

#include <string>

#include "common/security/token_secrets.h"
#include "yarnlite/resourcemanager/applications.h"

namespace tusk::yarnlite {

class TokenIssuer {
 public:
  // Keys are derived from `secret`, so that they outlast the process. If it is empty they are random.
  TokenIssuer(const std::string& secret, Duration container_expiry, const Clock* clock);

  Token AmRmToken(const ApplicationAttemptId& attempt) const;
  Token NmToken(const Application& application, const Grant& grant) const;
  Token ContainerToken(const Application& application, const Grant& grant, int64_t log_id) const;
  // The command that starts a master in the granted container, with its tokens.
  LaunchMaster MasterLaunch(const Application& application, const Grant& grant,
                            int64_t log_id) const;
  // Adds the keys by which a NodeManager checks tokens.
  void AddKeys(NodeAccepted* accepted) const;

  const TokenSecrets& amrm_secrets() const { return amrm_secrets_; }

 private:
  const Duration container_expiry_;
  const Clock* const clock_;
  TokenSecrets amrm_secrets_;
  TokenSecrets nm_secrets_;
  TokenSecrets container_secrets_;
};

}  // namespace tusk::yarnlite
