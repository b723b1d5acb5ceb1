#include "cli/commands/cluster/local_daemon.h"

#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <sstream>
#include <thread>

#include "cli/command.h"
#include "common/base/text.h"
#include "common/daemon/daemon.h"
#include "common/io/env.h"
#include "common/net/socket.h"
#include "common/process/proc_file.h"

namespace tusk::cli {

namespace {

constexpr Duration kKillWait = std::chrono::seconds(10);
constexpr Duration kStartWait = std::chrono::seconds(30);

// Waits until the process has ended.
bool WaitForEnd(const ProcessInfo& process, Duration timeout) {
  const TimePoint deadline = Clock::Real()->Now() + timeout;
  const Fd pidfd(static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0)));
  while (true) {
    const auto now = FindProcess(process.pid);
    if (!now.has_value() || now->start_ticks != process.start_ticks) return true;
    const Duration left = deadline - Clock::Real()->Now();
    if (left <= Duration(0)) return false;
    pollfd entry{pidfd.get(), POLLIN, 0};
    // A pidfd is readable as soon as the process is a zombie; then only its parent is missing.
    ::poll(&entry, pidfd.valid() ? 1 : 0,
           static_cast<int>(std::min<int64_t>(ToMillis(left) + 1, pidfd.valid() ? 1000 : 10)));
  }
}

// A deposed NameNode executes itself again. Meanwhile it has no command line, or looks like a zombie
// that still has threads. Taking it for dead would start a second one and lose the pid of the first.
bool MayBeExecuting(int pid) {
  const std::string status = ReadProcFile(pid, "status");
  if (!status.starts_with("Name:\ttusk-namenode") && !status.starts_with("Name:\texe\n"))
    return false;
  return status.find("State:\tZ") == std::string::npos ||
         status.find("Threads:\t1\n") == std::string::npos;
}

// On a busy machine, a process still looks alive for a while after kill -9.
bool HasBeenKilled(int pid) {
  constexpr std::string_view kPending =
      "\nShdPnd:\t";  // 16 hexadecimal digits, a bit for each signal
  const std::string status = ReadProcFile(pid, "status");
  const size_t line = status.find(kPending);
  if (line == std::string::npos) return false;
  const auto signals = ParseNumber<uint64_t>(status.substr(line + kPending.size(), 16), 16);
  return (signals.value_or(0) >> (SIGKILL - 1) & 1) != 0;
}

// Returns the process and its arguments, each followed by a zero byte.
std::optional<ProcessInfo> FindWithCommandLine(int pid, std::string* command) {
  const Deadline deadline = Deadline::After(std::chrono::seconds(3));
  while (true) {
    const bool is_killed = HasBeenKilled(pid);
    *command = ReadProcFile(pid, "cmdline");
    const std::optional<ProcessInfo> process = FindProcess(pid);
    if (process.has_value() && is_killed && WaitForEnd(*process, kKillWait)) return std::nullopt;
    if (process.has_value() && !command->empty()) return process;
    if (deadline.passed() || !MayBeExecuting(pid)) return std::nullopt;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

std::vector<std::string> Arguments(const std::string& conf_dir, const DaemonSpec& spec) {
  std::vector<std::string> arguments = {"--config", conf_dir};
  arguments.insert(arguments.end(), spec.arguments.begin(), spec.arguments.end());
  return arguments;
}

Status RemoveIfExists(const std::string& file) {
  const Status removed = Env::Posix()->Remove(file);
  return removed.code() == Code::kNotFound ? Status::Ok() : removed;
}

}  // namespace

std::optional<ProcessInfo> FindProcess(int pid) {
  const auto stat = Env::Posix()->ReadFile("/proc/" + std::to_string(pid) + "/stat");
  if (!stat.ok()) return std::nullopt;
  // The name, in brackets, may hold anything: fields are counted from behind it.
  const size_t bracket = stat->rfind(')');
  if (bracket == std::string::npos) return std::nullopt;
  std::istringstream fields(stat->substr(bracket + 1));
  std::string state;
  fields >> state;
  if (state == "Z" || state == "X") return std::nullopt;
  ProcessInfo info;
  info.pid = pid;
  int64_t resident_pages = 0;
  std::string skipped;
  for (int field = 4; field <= 24; ++field) {
    if (field == 22) {
      fields >> info.start_ticks;
    } else if (field == 24) {
      fields >> resident_pages;
    } else {
      fields >> skipped;
    }
  }
  info.resident_bytes = resident_pages * ::sysconf(_SC_PAGESIZE);
  info.uptime_seconds =
      ToSeconds(Clock::Real()->Now().time_since_epoch()) -
      static_cast<double>(info.start_ticks) / static_cast<double>(::sysconf(_SC_CLK_TCK));
  return info;
}

std::optional<std::string> FindDaemonProgram(const std::string& program) {
  std::string path = ProgramDir() + "/" + program;
  if (::access(path.c_str(), X_OK) != 0) return std::nullopt;
  return path;
}

LocalDaemon::LocalDaemon(const ClusterOptions& options, DaemonSpec spec)
    : spec_(std::move(spec)),
      arguments_(Arguments(ClusterPaths(options.dir).conf, spec_)),
      pid_file_(ClusterPaths(options.dir).run + "/" + spec_.name + ".pid"),
      log_file_(ClusterPaths(options.dir).logs + "/" + spec_.name + ".log") {}

LocalDaemon::LocalDaemon(const std::string& conf_dir, const std::string& state_dir, DaemonSpec spec)
    : spec_(std::move(spec)),
      arguments_(Arguments(conf_dir, spec_)),
      pid_file_(ClusterPaths(state_dir).run + "/" + spec_.name + ".pid"),
      log_file_(ClusterPaths(state_dir).logs + "/" + spec_.name + ".log"),
      of_site_files_(true) {}

std::optional<ProcessInfo> LocalDaemon::Running() const {
  Env* const env = Env::Posix();
  const auto text = env->ReadFile(pid_file_);
  if (!text.ok()) return std::nullopt;
  std::istringstream in(*text);
  int pid = 0;
  if (!(in >> pid) || pid <= 1) return std::nullopt;
  std::string wanted;  // as the kernel shows it: each argument with a zero behind it
  for (const std::string& argument : arguments_) wanted.append(argument).push_back('\0');
  std::string command;
  const std::optional<ProcessInfo> process = FindWithCommandLine(pid, &command);
  if (!process.has_value()) return std::nullopt;
  const size_t program_end = command.find('\0');
  if (program_end == std::string::npos ||
      BaseName(command.substr(0, program_end)) != spec_.program) {
    return std::nullopt;
  }
  const std::string given = command.substr(program_end + 1);
  if (of_site_files_ && given.starts_with(arguments_[0] + '\0' + arguments_[1] + '\0'))
    return process;
  return given == wanted ? process : std::nullopt;
}

bool LocalDaemon::WasStarted() const {
  return Env::Posix()->Exists(pid_file_);
}

Status LocalDaemon::CheckPorts() const {
  // A daemon that was killed a moment ago: the kernel may still be closing what it held.
  // So it is with a NodeManager that has left its containers; its ports then have no holder.
  const bool died = WasStarted();
  const Clock* const clock = Clock::Real();
  const TimePoint deadline = clock->Now() + std::chrono::seconds(3);
  for (const DaemonSpec::Port& port : spec_.ports) {
    auto listener = Listener::Listen({spec_.address, port.number});
    while (!listener.ok() && (died || FindPortHolder(spec_.address, port.number) == 0) &&
           clock->Now() < deadline) {
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
      listener = Listener::Listen({spec_.address, port.number});
    }
    if (!listener.ok()) {
      const Status failed =
          listener.status().WithContext(spec_.name + " needs its " + port.what + " port");
      if (failed.code() != Code::kAlreadyExists) return failed;
      return AlreadyExistsError(failed.message() +
                                ": stop it, or take other ports with `tusk cluster start "
                                "--base-port N` (a lab: `tusk lab LAB --base-port N`)");
    }
  }
  return Status::Ok();
}

Status LocalDaemon::Start() {
  const auto program = FindDaemonProgram(spec_.program);
  if (!program.has_value()) return NotFoundError(spec_.program + " is not built");
  SpawnOptions options;
  options.argv = {*program};
  options.argv.insert(options.argv.end(), arguments_.begin(), arguments_.end());
  options.stdout_to = Stdio::File(log_file_);
  options.stderr_to = Stdio::File(log_file_);
  options.directory = "/";
  options.new_session = true;
  options.environment = EnvironmentWith({{kReadyFileVariable, ReadyFile()}});
  RETURN_IF_ERROR(RemoveIfExists(ReadyFile()));
  ASSIGN_OR_RETURN(child_, ChildProcess::Spawn(std::move(options)));
  return Env::Posix()->WriteFileAtomically(pid_file_, std::to_string(child_->pid()) + "\n");
}

Status LocalDaemon::CheckStarted() {
  if (child_ == nullptr) return Status::Ok();
  const auto ended = child_->Poll();
  if (!ended.has_value()) return Status::Ok();
  const std::string line = LastLogLine();
  return FailedPreconditionError(spec_.name + " has ended (" + ended->ToString() + ")" +
                                 (line.empty() ? "" : ": " + line) + " [" + log_file_ + "]");
}

Status LocalDaemon::CheckReady() const {
  if (Env::Posix()->Exists(ReadyFile())) return Status::Ok();
  return UnavailableError(spec_.name + " does not answer yet");
}

std::string LocalDaemon::ReadyFile() const {
  return std::filesystem::absolute(pid_file_).replace_extension(".ready");
}

std::string LocalDaemon::LastLogLine() const {
  const auto log = Env::Posix()->ReadFile(log_file_);
  if (!log.ok()) return {};
  std::string_view text = *log;
  while (text.ends_with('\n')) text.remove_suffix(1);
  const size_t start = text.rfind('\n');
  return std::string(start == std::string_view::npos ? text : text.substr(start + 1));
}

bool LocalDaemon::Signal(int signal) const {
  const auto process = Running();
  return process.has_value() && ::kill(process->pid, signal) == 0;
}

void LocalDaemon::RequestStop() {
  if (Signal(SIGTERM)) Signal(SIGCONT);
}

Status LocalDaemon::WaitStopped(Duration grace) {
  const auto process = Running();
  if (process.has_value() && !WaitForEnd(*process, grace)) {
    ::kill(process->pid, SIGKILL);
    if (!WaitForEnd(*process, kKillWait)) {
      return DeadlineExceededError(spec_.name + " (process " + std::to_string(process->pid) +
                                   ") does not end, not even by SIGKILL");
    }
  }
  if (child_ != nullptr) child_->Wait();
  RETURN_IF_ERROR(RemoveIfExists(ReadyFile()));
  return RemoveIfExists(pid_file_);
}

void LocalDaemon::RequestFinalStop() {
  if (Signal(spec_.kind == "nodemanager" ? SIGINT : SIGTERM)) Signal(SIGCONT);
}

Status LocalDaemon::EndContainers() const {
  // A NodeManager that has ended its containers has removed this folder.
  const std::string state = spec_.folder + "/nmPrivate";
  if (spec_.kind != "nodemanager" || !Env::Posix()->Exists(state)) return Status::Ok();
  // A process that was killed keeps its lock until its last thread has ended.
  const Deadline deadline = Deadline::After(std::chrono::seconds(3));
  while (!Env::Posix()->Lock(state + "/lock").ok() && !deadline.passed()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  SpawnOptions options;
  options.argv = {FindDaemonProgram(spec_.program).value_or(spec_.program)};
  options.argv.insert(options.argv.end(), arguments_.begin(), arguments_.end());
  options.argv.emplace_back("-endContainers");
  ASSIGN_OR_RETURN(const CommandResult result,
                   RunCommand(std::move(options), "", std::chrono::minutes(1)));
  if (result.status.ok()) return Status::Ok();
  return FailedPreconditionError("the containers of " + spec_.name +
                                 " were not ended: " + std::string(Trim(result.errors)));
}

void LocalDaemon::Release() {
  if (child_ != nullptr) child_->Detach();
  child_.reset();
}

Status AwaitDaemons(const std::vector<LocalDaemon*>& started,
                    const std::function<bool()>& is_ready) {
  const Deadline deadline = Deadline::After(kStartWait);
  while (!is_ready()) {
    for (LocalDaemon* const daemon : started) RETURN_IF_ERROR(daemon->CheckStarted());
    if (deadline.passed()) {
      std::fprintf(stderr, "warning: the %s is not ready yet; see its log, or run `tusk doctor`\n",
                   started.back()->spec().name.c_str());
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return Status::Ok();
}

Status StopAll(const std::vector<std::unique_ptr<LocalDaemon>>& daemons) {
  Status first_error;
  for (const char* kind :
       {"historyserver", "nodemanager", "resourcemanager", "datanode", "namenode", "journalnode"}) {
    for (const auto& daemon : daemons) {
      if (daemon->spec().kind == kind) daemon->RequestFinalStop();
    }
    for (const auto& daemon : daemons) {
      if (daemon->spec().kind != kind) continue;
      const Status stopped = daemon->WaitStopped(kStopGrace);
      if (first_error.ok()) first_error = stopped;
      const Status ended = daemon->EndContainers();
      if (first_error.ok()) first_error = ended;
    }
  }
  return first_error;
}

}  // namespace tusk::cli
