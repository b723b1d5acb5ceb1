// `tusk pages`: prints the address of the cluster's pages, in secure mode as a link that logs a browser in.
#pragma once

#include "cli/command.h"

namespace tusk::cli {

void AddPagesCommand(CommandTable* table);

}  // namespace tusk::cli
