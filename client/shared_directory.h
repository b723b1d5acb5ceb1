// Directories in which every user may keep files of their own, as in /tmp.
#pragma once

#include <string>

#include "client/file_system.h"
#include "common/base/macros.h"

namespace tusk::client {

// Makes `directory` and its missing parents with mode 1777. What exists already is left as it is.
TUSK_EXPORT Status MakeSharedDirectory(FileSystem& files, const std::string& directory);

}  // namespace tusk::client
