// Decides at the NodeManager's start as whom jobs run, and whose (docs/operations/job-accounts.md).
#pragma once

#include "common/base/status.h"
#include "yarnlite/nodemanager/server/node_manager_server.h"

namespace tusk::yarnlite {

// Completes `options`, whose directories have been read, and lets jobs into those. A helper that
// is named and does not work stops the start: other users' jobs never fall back to our rights.
Status SetUpJobIsolation(NodeManagerServerOptions* options);

}  // namespace tusk::yarnlite
