// One daemon process of a local cluster, known across runs of `tusk` by its pid file.
//
// On disk: run/NAME.pid holds the pid. It counts only while that process has the command line this
//          daemon was started with: one that got the same number later is never taken for ours.
//          The daemon itself creates run/NAME.ready at the end of its start.
// Fails:   a daemon that ends while it starts is told with its exit code and the end of its log.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/cluster/cluster_layout.h"
#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/process/child_process.h"

namespace tusk::cli {

struct ProcessInfo {
  int pid = 0;
  uint64_t start_ticks = 0;  // since boot
  int64_t resident_bytes = 0;
  double uptime_seconds = 0;
};

// The process when it runs (a zombie does not).
std::optional<ProcessInfo> FindProcess(int pid);

class LocalDaemon {
 public:
  LocalDaemon(const ClusterOptions& options, DaemonSpec spec);
  // A daemon of the user's own site files in `conf_dir`, with run/ and logs/ in `state_dir`. Its other
  // arguments do not identify it, because they follow those files, which may be edited while it runs.
  LocalDaemon(const std::string& conf_dir, const std::string& state_dir, DaemonSpec spec);

  const DaemonSpec& spec() const { return spec_; }
  const std::string& log_file() const { return log_file_; }

  // By its pid file.
  std::optional<ProcessInfo> Running() const;
  // Whether it was started and has not been stopped since. It may have died.
  bool WasStarted() const;

  // kAlreadyExists when one of its ports is in use, naming port and holder. After a daemon that did
  // not end by itself it waits up to 3 s for the kernel to close what that one held.
  Status CheckPorts() const;
  // Starts it in a session of its own, output to its log. Does not wait for it to be ready.
  Status Start();
  // After Start: Ok while it runs, else how it ended and the last line of its log.
  Status CheckStarted();
  // After Start: Ok once all its ports are open.
  Status CheckReady() const;
  // False when it does not run.
  bool Signal(int signal) const;
  // SIGTERM, without waiting. One that was stopped (tusk chaos pause) goes on to hear it.
  void RequestStop();
  // Waits for its end; SIGKILL when it takes longer than `grace`.
  Status WaitStopped(Duration grace);
  // As RequestStop, but a NodeManager ends its containers and does not leave them for a restart.
  void RequestFinalStop();
  // Ends the containers that a dead or dying NodeManager has left. Does nothing for other daemons.
  Status EndContainers() const;
  // It goes on when this object ends.
  void Release();

 private:
  std::string ReadyFile() const;
  std::string LastLogLine() const;

  const DaemonSpec spec_;
  const std::vector<std::string> arguments_;  // of the program, without its name
  const std::string pid_file_;
  const std::string log_file_;
  const bool of_site_files_ = false;
  std::unique_ptr<ChildProcess> child_;
};

// Where the daemons' programs stand: beside this one. nullopt when it is not built.
std::optional<std::string> FindDaemonProgram(const std::string& program);

// Waits until `is_ready`, and fails if one of `started` exits meanwhile. After 30 s it only warns
// about the last of them, which may be slow for a good reason, such as a NameNode's large image.
Status AwaitDaemons(const std::vector<LocalDaemon*>& started,
                    const std::function<bool()>& is_ready);

// How long a daemon may take to stop before it is killed.
inline constexpr Duration kStopGrace = std::chrono::seconds(10);

// Stops workers before their masters. Containers end with their NodeManagers.
Status StopAll(const std::vector<std::unique_ptr<LocalDaemon>>& daemons);

}  // namespace tusk::cli
