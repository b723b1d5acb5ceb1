// Finds programs as a shell does.
#pragma once

#include <string>
#include <vector>

namespace tusk {

// Returns every executable file called `name` in the folders of PATH, first the one that would run.
// A file that is reached in several ways (/bin and /usr/bin, say) is listed once.
std::vector<std::string> FindOnPath(const std::string& name);

}  // namespace tusk
