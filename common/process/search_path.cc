#include "common/process/search_path.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>

namespace tusk {

std::vector<std::string> FindOnPath(const std::string& name) {
  namespace fs = std::filesystem;
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  std::vector<std::string> found;
  std::set<fs::path> seen;
  for (std::string folder; std::getline(folders, folder, ':');) {
    const std::string file = (folder.empty() ? "." : folder) + "/" + name;
    std::error_code error;
    if (!fs::is_regular_file(file, error) || ::access(file.c_str(), X_OK) != 0) continue;
    if (seen.insert(fs::canonical(file, error)).second) found.push_back(file);
  }
  return found;
}

}  // namespace tusk
