// A new worker's side of common/security/join_code.h.
#pragma once

#include <string>

#include "common/security/join_code.h"

namespace tusk::cli {

// Spends `code` at a NameNode's HTTP port, "HOST" or "HOST:PORT", and returns the verified answer.
StatusOr<std::string> FetchWorkersFiles(const std::string& master, const JoinCode& code);

}  // namespace tusk::cli
