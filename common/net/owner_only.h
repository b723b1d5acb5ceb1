// Closes the ports of this process to other accounts and other machines.
//
// Every server that admits callers without a secret asks CheckPeer once for each connection. Root is
// admitted, since it could become the owner anyway, and relays such as WSL2's run as root.
//
// Threads: thread-safe.
// Fails:   closed. A peer whose account cannot be told is refused.
#pragma once

#include "common/base/status.h"

namespace tusk {

// A NodeManager that admits only its owner sets this variable for its containers.
inline constexpr char kOwnerOnlyVariable[] = "TUSK_OWNER_ONLY";

// What a refused caller is told about how to get in.
inline constexpr char kHowToShareCluster[] =
    "start a cluster of your own, or have its owner share this one with `tusk cluster start "
    "--share`, or with tusk.cluster.shared=true in core-site.xml";

// Call it before the first server starts. `advice` ends each refusal, and must be a constant.
void AdmitOnlyOwner(const char* advice = kHowToShareCluster);
bool AdmitsOnlyOwner();

// `connection` is an accepted TCP or unix socket. kPermissionDenied has a line for the caller.
Status CheckPeer(int connection);

}  // namespace tusk
