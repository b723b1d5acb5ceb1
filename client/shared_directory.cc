#include "client/shared_directory.h"

namespace tusk::client {

Status MakeSharedDirectory(FileSystem& files, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto there, files.FindStatus(directory));
  if (there.has_value()) return Status::Ok();
  if (const size_t slash = directory.rfind('/'); slash != 0 && slash != std::string::npos) {
    RETURN_IF_ERROR(MakeSharedDirectory(files, directory.substr(0, slash)));
  }
  RETURN_IF_ERROR(files.Mkdirs(directory));
  return files.SetPermission(directory, {01777});
}

}  // namespace tusk::client
