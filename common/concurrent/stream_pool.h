// Threads for work that waits for others: block streams, copies, recoveries. As many as are at
// work, up to a bound, so that a peer that stands still holds one thread and no one else up. An
// idle thread ends.
//
// Threads: thread-safe.
// Life:    Stop waits for the streams under way: make their sockets fail first.
// Fails:   Run refuses one stream, and those under way go on: kResourceExhausted when all threads
//          are taken or the system gives us no more, kCancelled after Stop.
#pragma once

#include <deque>
#include <functional>
#include <list>
#include <string>
#include <thread>
#include <utility>

#include "common/base/status.h"
#include "common/concurrent/mutex.h"

namespace tusk {

class StreamPool {
 public:
  // `name`: at most 15 characters, shown by ps and gdb.
  StreamPool(std::string name, int max_threads)
      : name_(std::move(name)), max_threads_(max_threads) {}
  ~StreamPool() { Stop(); }

  // Runs `stream` on a thread of its own.
  Status Run(std::function<void()> stream) EXCLUDES(mu_);
  void Stop() EXCLUDES(mu_);
  int busy() const EXCLUDES(mu_);

 private:
  void Work(std::list<std::thread>::iterator self) EXCLUDES(mu_);
  void ReapLocked() REQUIRES(mu_);

  const std::string name_;
  const int max_threads_;

  mutable Mutex mu_;
  CondVar wake_;
  std::deque<std::function<void()>> queue_ GUARDED_BY(mu_);  // never longer than idle_
  int idle_ GUARDED_BY(mu_) = 0;
  bool stopped_ GUARDED_BY(mu_) = false;
  std::list<std::thread> threads_ GUARDED_BY(mu_);
  std::list<std::thread> ended_ GUARDED_BY(mu_);  // to be joined
};

}  // namespace tusk
