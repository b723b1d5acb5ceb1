// The blocks that are being written to this DataNode, so that an administrator can end their streams.
//
// Threads: thread-safe.
#pragma once

#include <functional>
#include <list>
#include <utility>

#include "common/concurrent/mutex.h"

namespace tusk::datanode {

class ActiveWriters {
 public:
  // A writer is known for as long as its entry lives. `evict` breaks its connections and does not wait.
  class Entry {
   public:
    Entry(ActiveWriters* all, std::function<void()> evict) : all_(*all) {
      MutexLock lock(all_.mu_);
      place_ = all_.writers_.insert(all_.writers_.end(), std::move(evict));
    }
    ~Entry() {
      MutexLock lock(all_.mu_);
      all_.writers_.erase(place_);
    }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    ActiveWriters& all_;
    std::list<std::function<void()>>::iterator place_;
  };

  // Their clients go on without this DataNode. Returns how many there were.
  size_t EvictAll() EXCLUDES(mu_) {
    MutexLock lock(mu_);
    for (const auto& evict : writers_) evict();
    return writers_.size();
  }

 private:
  Mutex mu_;
  std::list<std::function<void()>> writers_ GUARDED_BY(mu_);
};

}  // namespace tusk::datanode
