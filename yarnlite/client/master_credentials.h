// What a master does with the credentials that the ResourceManager gave it.
#pragma once

#include <map>
#include <string>

#include "common/rpc/server.h"
#include "common/security/credentials.h"

namespace tusk::yarnlite {

// Only the ResourceManager and this attempt's master know it. It is empty without secure mode.
std::string AttemptKeyOf(const Credentials& credentials);
// The tokens to pass on, by alias.
std::map<std::string, Token> TokensForContainers(const Credentials& credentials);

// Makes a master's port admit only the holders of a client-to-AM token, to methods of Access::kSigned.
void RequireClientTokens(const std::string& attempt_key, RpcServerOptions* options);

}  // namespace tusk::yarnlite
