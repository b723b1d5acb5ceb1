// What can be wrong with a machine whatever its configuration is.
#pragma once

#include "cli/commands/doctor/findings.h"

namespace tusk::cli {

// Looks at the programs on the PATH, the limit of open files and the kernel's settings.
void CheckMachine(Findings* findings);

}  // namespace tusk::cli
