#include "common/concurrent/stream_pool.h"

#include <utility>

#include "common/concurrent/start_thread.h"

namespace tusk {
namespace {
constexpr Duration kIdleEnd = std::chrono::seconds(10);
}  // namespace

Status StreamPool::Run(std::function<void()> stream) {
  MutexLock lock(mu_);
  if (stopped_) return CancelledError("stopping");
  ReapLocked();
  if (static_cast<int>(queue_.size()) < idle_) {
    queue_.push_back(std::move(stream));
    wake_.NotifyOne();
    return Status::Ok();
  }
  if (static_cast<int>(threads_.size()) >= max_threads_) {
    return ResourceExhaustedError("all " + std::to_string(max_threads_) + " threads are taken");
  }
  const auto self = threads_.emplace(threads_.end());
  auto thread = TryStartThread(name_, [this, self] { Work(self); });
  if (!thread.ok()) {
    threads_.erase(self);
    return thread.status();
  }
  *self = std::move(thread).value();
  queue_.push_back(std::move(stream));
  ++idle_;  // until the new thread, which waits for the lock, takes it
  return Status::Ok();
}

void StreamPool::Work(std::list<std::thread>::iterator self) {
  for (;;) {
    std::function<void()> stream;
    {
      MutexLock lock(mu_);
      while (queue_.empty() && !stopped_) {
        if (!wake_.WaitFor(mu_, kIdleEnd) && queue_.empty()) break;
      }
      --idle_;
      if (queue_.empty()) {
        ended_.splice(ended_.end(), threads_, self);
        return;
      }
      stream = std::move(queue_.front());
      queue_.pop_front();
    }
    stream();
    stream = nullptr;  // what it holds goes before the thread counts as idle
    MutexLock lock(mu_);
    ++idle_;
  }
}

void StreamPool::ReapLocked() {
  for (std::thread& thread : ended_) thread.join();  // it has let go of the lock: about to end
  ended_.clear();
}

void StreamPool::Stop() {
  std::list<std::thread> threads;
  for (;;) {
    {
      MutexLock lock(mu_);
      stopped_ = true;
      wake_.NotifyAll();
      threads.splice(threads.end(), ended_);
      if (threads_.empty() && threads.empty()) return;
    }
    for (std::thread& thread : threads) thread.join();
    threads.clear();
    MutexLock lock(mu_);
    if (threads_.empty() && ended_.empty()) return;
    wake_.WaitFor(mu_, std::chrono::milliseconds(10));
  }
}

int StreamPool::busy() const {
  MutexLock lock(mu_);
  return static_cast<int>(threads_.size()) - idle_ + static_cast<int>(queue_.size());
}

}  // namespace tusk
