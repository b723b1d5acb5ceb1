// What -rm does instead of deleting where a trash is kept.
//
// Threads: one.
#pragma once

#include "cli/commands/dfs/shell.h"

namespace tusk::cli {

// Moves the item to its user's trash, and says so; what lies there already is deleted.
Status MoveToTrash(const PathItem& item);

}  // namespace tusk::cli
