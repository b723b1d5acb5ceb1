// Runs one container's command and lets nothing of it survive.
//
// Standard input is a pipe whose other end the NodeManager holds:
//   'T'  SIGTERM to the command's process group      'K'  SIGKILL to all of it
//   end  the NodeManager is gone: as 'K'
// The command leads a process group of its own. This process is the reaper of orphans below it, so
// that a child which has left the group (daemonized) is found too. When the command ends, whatever
// it left behind is killed.
//
// Small, single-threaded, without libraries: forking it is cheap, and one is alive per container.
#pragma once

namespace tusk::yarnlite {

inline constexpr int kLauncherFailed = 126;

// Returns the command's exit code, or 128 + its signal. The command runs as the effective user of
// this process, with no way back to the real one.
int RunSupervised(char** words);

}  // namespace tusk::yarnlite
