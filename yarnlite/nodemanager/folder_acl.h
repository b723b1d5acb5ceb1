// Shares a folder with one other Unix user by POSIX ACLs, which need neither root nor a group.
#pragma once

#include <sys/types.h>

#include <string>

#include "common/base/status.h"

namespace tusk::yarnlite {

// Closes a folder of ours to all but `guest`, who may list and enter it. For whatever either of us
// makes below it from now on, the group bits of the mode say what the other may do, and the umask
// has no effect.
Status ShareFolderWith(uid_t guest, const std::string& folder);

}  // namespace tusk::yarnlite
