// Starts containers' commands through tusk-container-launcher, and hears when they end.
//
// Every command runs below a launcher of its own (supervisor.h), and nothing of a container
// outlives it. The launcher is the only reader of a named pipe. So the pipe says whether it lives,
// also to a later NodeManager, for which a process id would prove nothing.
//
// Owns:    the pipes' writing ends and one thread that waits for launchers to end.
// Threads: thread-safe. `ended` is called on that thread; it must not block, nor call Start.
//          SIGPIPE has to be ignored, as every daemon does: an order may meet a launcher's end.
// Life:    containers outlive this object by their `grace`.
// On disk: `orders` and `status` in each container's state folder (docs/formats/node-state.md).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "common/base/status.h"
#include "common/concurrent/mutex.h"
#include "common/net/socket.h"
#include "common/process/child_process.h"
#include "yarnlite/api/ids.h"

namespace tusk::yarnlite {

struct RunRequest {
  ContainerId id;
  std::vector<std::string> command;
  std::string work_dir;
  std::string stdout_file;
  std::string stderr_file;
  std::string state_dir;
  Duration grace{0};         // how long the container runs on without a NodeManager
  std::string cgroup_procs;  // the file by which the command enters its cgroup; empty: none
  // "NAME=value", all of it: nothing of who started the NodeManager reaches a container by itself.
  std::vector<std::string> environment;
  // Within our session a process of any user may use our terminal, and send us SIGCONT.
  bool new_session = false;
};

// The content of a launcher's status file.
struct LauncherStatus {
  bool other_version = false;  // Then the rest cannot be read.
  int pid = 0;                 // 0: the command was not started
  std::optional<int> exit_code;

  static LauncherStatus Parse(std::string_view text);
};

class ContainerRunner {
 public:
  // `exit_code` is exit_status::kAborted if the command's own is not known: an adopted launcher
  // was killed, or had given up waiting for a NodeManager.
  using Ended = std::function<void(const ContainerId& id, int exit_code)>;

  // `launcher`: the path of tusk-container-launcher. Fails if that is of another version, which
  // it finds out by running `trial_command`.
  static StatusOr<std::unique_ptr<ContainerRunner>> Create(
      std::string launcher, Ended ended,
      const std::vector<std::string>& trial_command = {"/bin/true"});
  ~ContainerRunner();

  // Returns the launcher's process id: the container's processes are its descendants.
  StatusOr<int> Start(const RunRequest& request) EXCLUDES(mu_);

  // Fails if a launcher of another version runs for `state_dir`.
  static Status CheckVersion(const std::string& state_dir);
  // Takes over what an earlier NodeManager started. Returns the launcher's process id, or 0 after
  // calling `ended` for one that has ended. Returns nothing if the command was never started.
  StatusOr<std::optional<int>> Adopt(const ContainerId& id, const std::string& state_dir)
      EXCLUDES(mu_);
  // Kills a container that was not adopted, whatever its launcher's version, and waits for its end.
  static void KillUnadopted(const std::string& state_dir);

  // SIGTERM to the command's process group, SIGKILL to all of the container. Nothing happens when
  // it has ended.
  void Terminate(const ContainerId& id) { Order(id, 'T'); }
  void Kill(const ContainerId& id) { Order(id, 'K'); }

 private:
  struct Running {
    ContainerId id;
    std::string state_dir;
    Fd orders;
    std::unique_ptr<ChildProcess> launcher;  // null for an adopted one
  };

  ContainerRunner(std::string launcher, Ended ended, int epoll, int wake);

  Status Follow(Running running) EXCLUDES(mu_);
  void Order(const ContainerId& id, char order) EXCLUDES(mu_);
  void WaitForEnds() EXCLUDES(mu_);
  void Reap(int orders) EXCLUDES(mu_);

  // Constant after construction.
  const std::string launcher_;
  const Ended ended_;
  const int epoll_;
  const int wake_;  // an eventfd: stop

  Mutex mu_;
  std::map<int, Running> running_ GUARDED_BY(mu_);  // by the descriptor `orders`
  std::thread thread_;
};

}  // namespace tusk::yarnlite
