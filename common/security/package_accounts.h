// The Unix accounts of the Debian package.
#pragma once

namespace tusk {

inline constexpr char kDaemonAccount[] = "tusk";
// Without secure mode, all jobs share it.
inline constexpr char kJobAccount[] = "tusk-job";

}  // namespace tusk
