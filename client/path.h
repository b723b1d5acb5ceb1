// Absolute paths of a file system: "/", "/a/b"; no trailing slash, no empty, "." or ".." part.
#pragma once

#include <string>
#include <string_view>

#include "common/base/path.h"
#include "common/base/status.h"

namespace tusk::client {

// Folds "//", "." and "..", drops a trailing slash. `path` is absolute.
std::string NormalizePath(std::string_view path);

// "/a" of "/a/b", "/" of "/a", "" of "/".
TUSK_EXPORT std::string ParentPath(std::string_view path);

}  // namespace tusk::client
