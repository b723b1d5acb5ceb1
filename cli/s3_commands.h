// The file shell and distcp hand command lines with S3 paths to Python (python/tusk/_s3).
#pragma once

#include <string>

#include "cli/command.h"

namespace tusk::cli {

// Whether an argument is an S3 URI, or no argument is a URI and S3 is the default file system.
bool NamesS3(const Invocation& invocation);

// Replaces this process by Python, and so returns only when that fails. `command` is "dfs" or
// "distcp". The generic options must have been taken out of the arguments, because they may hold keys.
int ExecS3Command(const Invocation& invocation, const std::string& command);

}  // namespace tusk::cli
