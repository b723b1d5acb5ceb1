#include "yarnlite/nodemanager/container_runner.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/text.h"
#include "common/concurrent/start_thread.h"
#include "common/io/env.h"
#include "yarnlite/api/container.h"
#include "yarnlite/nodemanager/supervisor.h"

namespace tusk::yarnlite {
namespace {

// For a launcher to start, or to kill its container.
constexpr Duration kLauncherWait = std::chrono::seconds(10);

// The writing end of a pipe is reported, with EPOLLERR, once it has no reader.
bool Watch(int epoll, int fd) {
  epoll_event event{};
  event.events = EPOLLIN;
  event.data.fd = fd;
  return ::epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event) == 0;
}

StatusOr<Fd> OpenForLauncher(const std::string& path, int flags) {
  Fd fd(::open(path.c_str(), flags | O_NONBLOCK | O_CLOEXEC, 0600));
  if (fd.valid()) return fd;
  return ErrnoError("open " + path, errno == ENXIO ? ENOENT : errno);
}

// kNotFound if no launcher reads them.
StatusOr<Fd> OpenOrders(const std::string& state_dir) {
  return OpenForLauncher(state_dir + "/orders", O_WRONLY);
}

bool LauncherEndsWithin(const Fd& orders, Duration limit) {
  pollfd entry{orders.get(), 0, 0};
  return ::poll(&entry, 1, static_cast<int>(ToMillis(limit))) > 0;
}

LauncherStatus ReadLauncherStatus(const std::string& state_dir) {
  return LauncherStatus::Parse(Env::Posix()->ReadFile(state_dir + "/status").value_or(""));
}

Status CheckLauncherProgram(const std::string& launcher, std::vector<std::string> command) {
  command.insert(command.begin(), {launcher, kLauncherProtocol, "0"});
  ASSIGN_OR_RETURN(const Fd null, OpenForLauncher("/dev/null", O_WRONLY));
  ASSIGN_OR_RETURN(const auto child, ChildProcess::Spawn({.argv = std::move(command),
                                                          .directory = "/",
                                                          .stdin_from = Stdio::Pipe(),
                                                          .stderr_to = Stdio::Null(),
                                                          .pass_fds = {null.get(), null.get()}}));
  if (child->Wait().ok()) return Status::Ok();
  return FailedPreconditionError(
      launcher +
      " is of another version than this NodeManager: install both from the same release");
}

}  // namespace

LauncherStatus LauncherStatus::Parse(std::string_view text) {
  std::vector<std::string_view> lines = Split(text, '\n');
  lines.pop_back();  // What follows the last line's end is not complete.
  if (lines.empty()) return {};
  if (lines[0] != kLauncherProtocol) return {.other_version = true};
  lines.resize(3);
  return {.pid = ParseNumberWithin<int>(lines[1], 1).value_or(0),
          .exit_code = ParseNumberWithin<int>(lines[2], 0)};
}

StatusOr<std::unique_ptr<ContainerRunner>> ContainerRunner::Create(
    std::string launcher, Ended ended, const std::vector<std::string>& trial_command) {
  if (::access(launcher.c_str(), X_OK) != 0) return ErrnoError("run " + launcher, errno);
  RETURN_IF_ERROR(CheckLauncherProgram(launcher, trial_command));
  const int epoll = ::epoll_create1(EPOLL_CLOEXEC);
  const int wake = ::eventfd(0, EFD_CLOEXEC);
  if (epoll < 0 || wake < 0 || !Watch(epoll, wake)) {
    return ErrnoError("watch containers", errno);
  }
  std::unique_ptr<ContainerRunner> runner(
      new ContainerRunner(std::move(launcher), std::move(ended), epoll, wake));
  ASSIGN_OR_RETURN(runner->thread_,
                   TryStartThread("nm-reaper", [runner = runner.get()] { runner->WaitForEnds(); }));
  return runner;
}

ContainerRunner::ContainerRunner(std::string launcher, Ended ended, int epoll, int wake)
    : launcher_(std::move(launcher)), ended_(std::move(ended)), epoll_(epoll), wake_(wake) {}

ContainerRunner::~ContainerRunner() {
  const uint64_t one = 1;
  CHECK(::write(wake_, &one, sizeof(one)) == sizeof(one));
  if (thread_.joinable()) thread_.join();
  MutexLock lock(mu_);
  for (auto& [orders, running] : running_) {
    if (running.launcher != nullptr) running.launcher->Detach();
  }
  ::close(epoll_);
  ::close(wake_);
}

StatusOr<int> ContainerRunner::Start(const RunRequest& request) {
  const std::string pipe = request.state_dir + "/orders";
  if (::mkfifo(pipe.c_str(), 0600) != 0 && errno != EEXIST)
    return ErrnoError("create " + pipe, errno);
  ASSIGN_OR_RETURN(const Fd reader, OpenForLauncher(pipe, O_RDONLY));
  ASSIGN_OR_RETURN(Fd orders, OpenOrders(request.state_dir));
  const std::string status_file = request.state_dir + "/status";
  ASSIGN_OR_RETURN(const Fd status, OpenForLauncher(status_file, O_WRONLY | O_CREAT | O_TRUNC));
  if (::dprintf(status.get(), "%s\n", kLauncherProtocol) < 0)
    return ErrnoError("write " + status_file, errno);
  ASSIGN_OR_RETURN(
      const Fd cgroup,
      OpenForLauncher(request.cgroup_procs.empty() ? "/dev/null" : request.cgroup_procs, O_WRONLY));
  SpawnOptions options;
  options.argv = {launcher_, kLauncherProtocol, std::to_string(ToMillis(request.grace))};
  options.argv.insert(options.argv.end(), request.command.begin(), request.command.end());
  options.environment = request.environment;
  options.directory = request.work_dir;
  options.new_session = request.new_session;
  options.stdin_from = Stdio::Descriptor(reader.get());
  options.stdout_to = Stdio::File(request.stdout_file);
  options.stderr_to = Stdio::File(request.stderr_file);
  options.pass_fds = {status.get(), cgroup.get()};
  ASSIGN_OR_RETURN(auto child, ChildProcess::Spawn(std::move(options)));
  const int pid = child->pid();
  RETURN_IF_ERROR(Follow({request.id, request.state_dir, std::move(orders), std::move(child)}));
  return pid;
}

Status ContainerRunner::Follow(Running running) {
  const int orders = running.orders.get();
  MutexLock lock(mu_);  // Its end may come at once, and Reap must then find it.
  if (!Watch(epoll_, orders)) return ErrnoError("watch a container", errno);
  running_[orders] = std::move(running);
  return Status::Ok();
}

Status ContainerRunner::CheckVersion(const std::string& state_dir) {
  if (!ReadLauncherStatus(state_dir).other_version || !OpenOrders(state_dir).ok())
    return Status::Ok();
  return FailedPreconditionError(
      "the container of " + state_dir +
      " runs below a launcher of another version: start the NodeManager of that version until it "
      "has ended, or run `tusk nodemanager -endContainers`");
}

StatusOr<std::optional<int>> ContainerRunner::Adopt(const ContainerId& id,
                                                    const std::string& state_dir) {
  auto orders = OpenOrders(state_dir);
  if (!orders.ok() && orders.status().code() != Code::kNotFound) return orders.status();
  // A launcher that was started a moment ago has yet to write its process id.
  const Deadline deadline = Deadline::After(kLauncherWait);
  while (orders.ok()) {
    if (const int pid = ReadLauncherStatus(state_dir).pid; pid != 0) {
      RETURN_IF_ERROR(Follow({id, state_dir, *std::move(orders), nullptr}));
      return std::optional(pid);
    }
    if (LauncherEndsWithin(*orders, std::chrono::milliseconds(5))) break;
    if (deadline.passed()) {
      KillUnadopted(state_dir);
      ended_(id, exit_status::kAborted);
      return std::optional(0);
    }
  }
  const LauncherStatus status = ReadLauncherStatus(state_dir);
  if (status.pid == 0 && !status.other_version) return std::optional<int>();
  ended_(id, status.exit_code.value_or(exit_status::kAborted));
  return std::optional(0);
}

void ContainerRunner::KillUnadopted(const std::string& state_dir) {
  const auto orders = OpenOrders(state_dir);
  if (orders.ok() && ::write(orders->get(), "K", 1) == 1 &&
      !LauncherEndsWithin(*orders, kLauncherWait)) {
    LOG_WARN("the launcher of {} does not end; it may be stopped, or hang on a disk", state_dir);
  }
}

void ContainerRunner::Order(const ContainerId& id, char order) {
  MutexLock lock(mu_);
  for (auto& [orders, running] : running_) {
    if (running.id != id) continue;
    // A pipe of one-byte orders does not fill; a launcher that has ended gives EPIPE.
    if (::write(orders, &order, 1) != 1) {
      LOG_DEBUG("container has ended already id={}", id.ToString());
    }
    return;
  }
}

void ContainerRunner::WaitForEnds() {
  for (;;) {
    epoll_event events[16];
    const int count = ::epoll_wait(epoll_, events, 16, -1);
    for (int i = 0; i < count; ++i) {
      if (events[i].data.fd == wake_) return;
      Reap(events[i].data.fd);
    }
  }
}

void ContainerRunner::Reap(int orders) {
  Running running;
  {
    MutexLock lock(mu_);
    const auto it = running_.find(orders);
    if (it == running_.end()) return;
    running = std::move(it->second);
    running_.erase(it);
  }
  ::epoll_ctl(epoll_, EPOLL_CTL_DEL, orders, nullptr);
  ended_(running.id,
         running.launcher != nullptr
             ? running.launcher->Wait().ShellCode()
             : ReadLauncherStatus(running.state_dir).exit_code.value_or(exit_status::kAborted));
}

}  // namespace tusk::yarnlite
