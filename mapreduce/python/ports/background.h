// The threads of a library that lives in somebody else's process.
#pragma once

#include <pthread.h>

#include <cerrno>
#include <csignal>

namespace tusk::ports {

// Takes over `task`, and calls its Run on a detached thread. The thread blocks all signals, since
// OpenSSL's writes can raise SIGPIPE. Returns false, with errno, if no thread can be started.
template <class Task>
bool RunInBackground(Task* task) {
  const auto run = [](void* argument) -> void* {
    auto* const owned = static_cast<Task*>(argument);
    sigset_t all;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
    owned->Run();
    delete owned;
    return nullptr;
  };
  pthread_t thread{};
  if (const int error = ::pthread_create(&thread, nullptr, run, task); error != 0) {
    delete task;
    errno = error;
    return false;
  }
  ::pthread_detach(thread);
  return true;
}

}  // namespace tusk::ports
