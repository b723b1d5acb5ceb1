// `tusk doctor` says what is wrong with this machine and its cluster, and `tusk prefix` where Tusk
// is installed. Neither changes anything.
#pragma once

#include "cli/command.h"

namespace tusk::cli {

void AddDoctorCommands(CommandTable* table);

}  // namespace tusk::cli
