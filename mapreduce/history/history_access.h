// The history server reads as the superuser, from folders in which users write. So in secure mode a job
// belongs to the owner of its file, whatever the file's path and contents say.
#pragma once

#include <functional>
#include <string>

#include "client/file_system.h"

namespace tusk::mapreduce {

// Whether the caller may see the jobs of `owner`.
using OwnerCheck = std::function<Status(const std::string& owner)>;

inline Status AllowAnyOwner(const std::string& /*owner*/) {
  return Status::Ok();
}

// The path of this very file, even if another one has been moved to its name since.
inline std::string PathOfInode(const FileStatus& file) {
  return "/.reserved/.inodes/" + std::to_string(file.file_id.value());
}

}  // namespace tusk::mapreduce
