// Gives one application only a few of the threads that prepare containers. Its containers wait for
// the same files, so one large archive would else hold up every start on the node.
//
// Threads: thread-safe.
// Life:    it outlives the work that it has posted. What waits is bounded by the node's containers.
#pragma once

#include <deque>
#include <functional>
#include <map>

#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "yarnlite/api/container.h"

namespace tusk::yarnlite {

class PreparerShare {
 public:
  static constexpr int kThreadsPerApplication = 4;

  explicit PreparerShare(Executor* threads) : threads_(threads) {}

  void Post(const ApplicationId& application, std::function<void()> work) EXCLUDES(mu_) {
    {
      MutexLock lock(mu_);
      Share& share = shares_[application];
      share.waiting.push_back(std::move(work));
      if (share.threads == kThreadsPerApplication) return;
      ++share.threads;
    }
    threads_->Post([this, application] {
      while (const auto next = TakeOrLeave(application)) next();
    });
  }

 private:
  struct Share {
    int threads = 0;
    std::deque<std::function<void()>> waiting;
  };

  std::function<void()> TakeOrLeave(const ApplicationId& application) EXCLUDES(mu_) {
    MutexLock lock(mu_);
    Share& share = shares_.at(application);
    if (share.waiting.empty()) {
      if (--share.threads == 0) shares_.erase(application);
      return nullptr;
    }
    std::function<void()> work = std::move(share.waiting.front());
    share.waiting.pop_front();
    return work;
  }

  Executor* const threads_;

  Mutex mu_;
  std::map<ApplicationId, Share> shares_ GUARDED_BY(mu_);
};

}  // namespace tusk::yarnlite
