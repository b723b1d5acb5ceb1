// Lets jobs reach a cluster and a Python inside the daemons' home folder, and nothing else in it.
//
// Opening the home by its mode would expose every file below it that its owner has not closed.
//
// Fails: by Refuse.
#pragma once

#include "yarnlite/nodemanager/executor/settings.h"

namespace tusk::yarnlite {

// Moves this process, which must be root, into a mount namespace in which `settings.hidden` holds
// only the shared folders. Those that are missing, or that the caller cannot reach, are left out.
void HideHome(const ExecutorSettings& settings);

}  // namespace tusk::yarnlite
