// Starts the commands that are written in Python.
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"

namespace tusk::cli {

// Replaces this process by python/tusk/__main__.py with the arguments `words`, and so returns only
// when that fails. An empty `interpreter` stands for python3.
Status ExecPython(const std::string& interpreter, std::vector<std::string> words);

}  // namespace tusk::cli
