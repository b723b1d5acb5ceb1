// The way between a driver and a runner that share a process.
#pragma once

#include <functional>
#include <memory>

#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "mapreduce/engine/plan/task_protocol.h"

namespace tusk::mapreduce {

// Delivers in order on a thread of its own, so that Send never waits. After Cut nothing arrives.
template <class Message>
class QueueOutlet final : public Outlet<Message> {
 public:
  QueueOutlet(Executor* executor, std::function<void(Message)> deliver)
      : executor_(executor), deliver_(std::move(deliver)) {}

  void Send(Message message) override {
    auto work = [this, message = std::make_shared<Message>(std::move(message))] {
      deliver_(std::move(*message));
    };
    MutexLock lock(mu_);
    if (!cut_) executor_->Post(guard_.Wrap(std::move(work)));
  }
  // The executor may go afterwards.
  void Cut() {
    {
      MutexLock lock(mu_);
      cut_ = true;
    }
    guard_.Stop();
  }

 private:
  Executor* const executor_;
  const std::function<void(Message)> deliver_;
  Mutex mu_;
  bool cut_ GUARDED_BY(mu_) = false;
  WorkGuard guard_;
};

}  // namespace tusk::mapreduce
