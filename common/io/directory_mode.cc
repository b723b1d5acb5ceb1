#include "common/io/directory_mode.h"

#include <sys/stat.h>

#include <cerrno>

#include "common/base/log.h"
#include "common/base/text.h"

namespace tusk {

StatusOr<mode_t> ParseDirectoryMode(std::string_view digits) {
  mode_t mode = 0;
  if (ParseInto(digits, &mode, 8) && mode <= 0777 && (mode & 0700) == 0700) return mode;
  return InvalidArgumentError("\"" + std::string(digits) +
                              "\" are no rights for a directory of our own; use 700 or 750");
}

void SetDirectoryMode(const std::string& directory, mode_t mode) {
  if (::chmod(directory.c_str(), mode) == 0 || errno == ENOENT) return;
  LOG_WARN("the rights of a directory cannot be set, others may read what lies in it error={}",
           ErrnoError("chmod " + directory, errno).message());
}

}  // namespace tusk
