#include "yarnlite/nodemanager/supervisor.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

namespace tusk::yarnlite {
namespace {

constexpr int kCannotStart = 127;
constexpr int kKillRounds = 1000;
constexpr int kAlonePollMs = 50;

int Fail(const char* what) {
  fprintf(stderr, "tusk-container-launcher: %s: %s\n", what, strerror(errno));
  return kLauncherFailed;
}

// Kills every direct child; orphans below them become direct children in turn.
void KillChildren() {
  char path[64];
  snprintf(path, sizeof(path), "/proc/self/task/%d/children", getpid());
  FILE* children = fopen(path, "r");
  if (children == nullptr) return;
  int child = 0;
  while (fscanf(children, "%d", &child) == 1) kill(child, SIGKILL);
  fclose(children);
}

// Until no descendant is left.
void KillAll(pid_t group) {
  for (int round = 0; round < kKillRounds; ++round) {
    if (group > 0) kill(-group, SIGKILL);
    KillChildren();
    int status = 0;
    const pid_t pid = waitpid(-1, &status, WNOHANG);
    if (pid < 0 && errno == ECHILD) return;
    if (pid == 0) poll(nullptr, 0, 1);
  }
}

int ExitCodeOf(int status) {
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

[[noreturn]] void BecomeCommand(const LauncherArguments& arguments, pid_t launcher) {
  char** const command = arguments.command;
  setpgid(0, 0);
  // Outside its cgroup the command is still under the NodeManager's memory watch.
  if (arguments.outlives && write(kLauncherCgroupFd, "0", 1) != 1) Fail("enter the cgroup");
  // This comes first, because a change of ids may cancel the signal that is asked for next.
  const uid_t user = geteuid();
  if (getuid() != user && setresuid(user, user, user) != 0) _exit(Fail("setresuid"));
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != launcher) _exit(kLauncherFailed);  // it died before the line above
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  const int null = open("/dev/null", O_RDONLY);
  if (null >= 0) dup2(null, STDIN_FILENO);
  execvp(command[0], command);
  fprintf(stderr, "tusk-container-launcher: %s: %s\n", command[0], strerror(errno));
  _exit(kCannotStart);
}

// Reaps what has ended. True once the command itself has.
bool Reap(pid_t command, int* exit_code) {
  bool ended = false;
  for (;;) {
    int status = 0;
    const pid_t pid = waitpid(-1, &status, WNOHANG);
    if (pid <= 0) return ended;
    if (pid == command) {
      *exit_code = ExitCodeOf(status);
      ended = true;
    }
  }
}

long MonotonicMillis() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

bool PipeHasName() {
  struct stat info{};
  return fstat(STDIN_FILENO, &info) == 0 && info.st_nlink > 0;
}

int Supervise(pid_t command, int signals, long grace_ms) {
  pollfd watched[] = {{STDIN_FILENO, POLLIN, 0}, {signals, POLLIN, 0}};
  bool alone = false;
  long alone_since_ms = 0;
  for (;;) {
    // A pipe without a writer is always ready, and no event says that a new one has opened it.
    watched[0].fd = alone ? -1 : STDIN_FILENO;
    if (poll(watched, 2, alone ? kAlonePollMs : -1) < 0 && errno != EINTR) return Fail("poll");
    if (watched[1].revents != 0) {
      signalfd_siginfo info;
      if (read(signals, &info, sizeof(info)) < 0 && errno != EAGAIN) return Fail("signalfd");
      int exit_code = 0;
      if (Reap(command, &exit_code)) {
        KillAll(command);
        return exit_code;
      }
    }
    if (!alone && watched[0].revents == 0) continue;
    char order = 0;
    const ssize_t got = read(STDIN_FILENO, &order, 1);
    if (got == 0 && !alone) alone_since_ms = MonotonicMillis();
    alone = got == 0;
    if (alone && MonotonicMillis() - alone_since_ms < grace_ms && PipeHasName()) continue;
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (got == 1 && order == 'T') {
      kill(-command, SIGTERM);
      continue;
    }
    KillAll(command);
    return alone ? kLauncherAbandoned : 128 + SIGKILL;
  }
}

}  // namespace

LauncherArguments ParseLauncherArguments(int argc, char** argv) {
  if (argc < 2) return {};
  if (argv[1][0] != '-') return {.command = argv + 1};
  if (argc < 4 || strcmp(argv[1], kLauncherProtocol) != 0) return {};
  char* end = nullptr;
  const long grace_ms = strtol(argv[2], &end, 10);
  if (*end != '\0' || fcntl(kLauncherStatusFd, F_SETFD, FD_CLOEXEC) != 0 ||
      fcntl(kLauncherCgroupFd, F_SETFD, FD_CLOEXEC) != 0) {
    return {};
  }
  return {.command = argv + 3, .outlives = true, .grace_ms = grace_ms};
}

int RunSupervised(const LauncherArguments& arguments) {
  if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) return Fail("prctl");
  sigset_t child_signal;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, nullptr);
  const int signals = signalfd(-1, &child_signal, SFD_CLOEXEC | SFD_NONBLOCK);
  if (signals < 0) return Fail("signalfd");
  const pid_t launcher = getpid();
  if (arguments.outlives && dprintf(kLauncherStatusFd, "%d\n", launcher) < 0)
    return Fail("write the status");
  const pid_t command = fork();
  if (command < 0) return Fail("fork");
  if (command == 0) BecomeCommand(arguments, launcher);
  setpgid(command, command);  // both sides: whoever is first
  const int exit_code = Supervise(command, signals, arguments.grace_ms);
  if (arguments.outlives) dprintf(kLauncherStatusFd, "%d\n", exit_code);
  return exit_code == kLauncherAbandoned ? 128 + SIGKILL : exit_code;
}

}  // namespace tusk::yarnlite
