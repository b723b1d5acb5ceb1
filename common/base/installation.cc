#include "common/base/installation.h"

#include <filesystem>
#include <fstream>

namespace tusk {

std::string InstallationDir() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path();
}

const std::string& InstalledVersion() {
  // The commit stands in a file, because compiling it in would link everything after each commit.
  static const std::string version = [] {
    std::string word;
    std::ifstream(InstallationDir() + "/VERSION") >> word;
    return word.empty() ? std::string(TUSK_RELEASE) : word;
  }();
  return version;
}

}  // namespace tusk
