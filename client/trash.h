// A client's side of the trash (common/protocol/trash.h).
#pragma once

#include <string>

#include "client/file_system.h"
#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/config/configuration.h"

namespace tusk {

// How long the trash of `fs` keeps what was deleted; 0: there is none. The cluster's word counts
// before ours, as in Hadoop. An error when it cannot be had: nothing may be deleted for good then.
StatusOr<Duration> TrashInterval(const Configuration& configuration, FileSystem& fs);

// Returns "/user/NAME/.Trash".
std::string TrashOf(const FileSystem& fs);

// Makes the folder that gets what the user deletes, unless it exists.
Status MakeTrash(FileSystem& fs);

// Moves `path` to the place in the trash that belongs to `deleted_as`, and returns that place. The
// two paths differ if the caller has moved the item aside first. Both are absolute.
StatusOr<std::string> MoveToTrashAs(FileSystem& fs, const std::string& path,
                                    const std::string& deleted_as);

}  // namespace tusk
