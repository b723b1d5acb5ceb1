// What the NodeManager and the setuid helper (executor/) agree on.
#pragma once

#include "common/security/package_accounts.h"

namespace tusk::yarnlite {

// Asks the helper for the Unix id of a cluster user.
inline constexpr char kIdOfOption[] = "--id-of";

}  // namespace tusk::yarnlite
