// `tusk token`: the tokens of a secure cluster. `tusk users` and `tusk setup` build on it.
#pragma once

#include "cli/command.h"

namespace tusk::cli {

void AddTokenCommands(CommandTable* table);

}  // namespace tusk::cli
