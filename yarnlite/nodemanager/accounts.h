// The two accounts of a machine on which jobs run without the cluster's rights.
//
// The names are fixed, so that the setuid helper has no configuration that could mislead it.
#pragma once

namespace tusk::yarnlite {

inline constexpr char kDaemonAccount[] = "tusk";
inline constexpr char kJobAccount[] = "tusk-job";

}  // namespace tusk::yarnlite
