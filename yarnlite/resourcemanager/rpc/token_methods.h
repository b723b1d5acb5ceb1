// The methods of ApplicationClientProtocol that exist only in secure mode.
#pragma once

#include "yarnlite/resourcemanager/rpc/job_tokens.h"

namespace tusk::yarnlite {

// `security` and `job_tokens` outlive the server.
void AddTokenMethods(RpcProtocol* protocol, const ServerSecurity* security, JobTokens* job_tokens);

}  // namespace tusk::yarnlite
