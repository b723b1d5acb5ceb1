// Runs one container's command and lets nothing of it survive.
//
// Standard input is a pipe to which the NodeManager writes orders:
//   'T'  SIGTERM to the command's process group      'K'  SIGKILL to all of it
// The command leads a process group of its own. This process is the reaper of orphans below it, so
// that a child which has left the group (daemonized) is found too. When the command ends, whatever
// it left behind is killed.
//
//   launcher COMMAND...
// kills the command when the pipe's other end closes. It is for short commands, such as trials.
//
//   launcher --protocol=1 GRACE_MS COMMAND...
// outlives the NodeManager. The pipe has a name, so the next one can open it. The command is killed
// when nobody has had the pipe open for GRACE_MS, or sooner if its name is removed. Descriptor 3
// gets a line with this process's id before the command starts, and one with the exit code at its
// end. The command writes "0" to descriptor 4 to enter its cgroup.
//
// A launcher may be older than its NodeManager, so any change to this needs a new number, and 'K'
// has to keep its meaning under all numbers.
//
// Small, single-threaded, without libraries: forking it is cheap, and one is alive per container.
#pragma once

namespace tusk::yarnlite {

inline constexpr char kLauncherProtocol[] = "--protocol=1";
inline constexpr int kLauncherStatusFd = 3;
inline constexpr int kLauncherCgroupFd = 4;
inline constexpr int kLauncherFailed = 126;
// Written in place of an exit code when no NodeManager came back.
inline constexpr int kLauncherAbandoned = -1;

struct LauncherArguments {
  char** command = nullptr;  // null if the call is malformed, or lacks its descriptors
  bool outlives = false;     // whether it is the second form
  long grace_ms = 0;
};
LauncherArguments ParseLauncherArguments(int argc, char** argv);

// Returns the command's exit code, or 128 + its signal. The command runs as the effective user of
// this process, with no way back to the real one.
int RunSupervised(const LauncherArguments& arguments);

}  // namespace tusk::yarnlite
