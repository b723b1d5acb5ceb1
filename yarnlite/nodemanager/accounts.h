// What the NodeManager and the setuid helper (executor/) agree on.
#pragma once

namespace tusk::yarnlite {

// The accounts of the Debian package. Without secure mode all its jobs share the second.
inline constexpr char kDaemonAccount[] = "tusk";
inline constexpr char kJobAccount[] = "tusk-job";

// Asks the helper for the Unix id of a cluster user.
inline constexpr char kIdOfOption[] = "--id-of";

}  // namespace tusk::yarnlite
