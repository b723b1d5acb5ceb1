// Lets through the orders of the NameNode that counts: the one with the highest epoch we have ever heard of.
//
//   a higher epoch -> older orders are dropped -> it is kept on the volumes
//                  -> what was under way has ended -> epoch_taken (the mark in the event log)
//                  -> its own orders are done
//
// What is ordered in the new epoch meanwhile waits. Orders of a lower epoch are ignored: their
// NameNode has been deposed, or is a standby. After a start the highest epoch is the one that the
// volumes kept, and it is taken anew when its NameNode appears.
//
// Threads: thread-safe; nothing here waits, and no callback runs under its lock.
// Life:    Stop (or the destructor); what reports back later is ignored.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/protocol/datanode_protocol.h"
#include "datanode/storage/epoch_orders.h"

namespace tusk::datanode {

class EpochGate {
 public:
  struct Deps {
    uint64_t epoch_found = 0;  // on the volumes, at the start
    std::function<void(uint64_t epoch, std::function<void(const Status&)> durable)> store_epoch;
    // Work of dropped orders that could last long is to be broken off.
    std::function<void()> end_dropped;
    std::function<void(uint64_t epoch)> epoch_taken;
    // Keeps the orders until the command is done.
    std::function<void(const NamenodeCommand&, const EpochOrdersPtr&)> carry_out;
  };

  explicit EpochGate(Deps deps) : deps_(std::move(deps)), epoch_(deps_.epoch_found) {}
  ~EpochGate() { Stop(); }

  // A NameNode serves in `epoch`. False when a higher one is known: it will be ignored.
  bool NoteEpoch(uint64_t epoch) EXCLUDES(mu_);
  // To be called from time to time: writes the epoch again if that has failed.
  void RetryStoring() EXCLUDES(mu_);
  // The highest that is known; 0: none.
  uint64_t epoch() const EXCLUDES(mu_);

  // False when too many orders wait for their epoch to be taken. The NameNode has to repeat this
  // one, which it does after a new registration.
  bool Run(const NamenodeCommand& command) EXCLUDES(mu_);
  void Stop() { guard_->Stop(); }

 private:
  enum class Stage : uint8_t {
    kFound,      // It is from before the start, and its NameNode has not appeared yet.
    kStoring,    // the volumes are writing it
    kNotStored,  // That has failed; its orders wait on.
    kStored,     // it waits until the orders of older epochs have ended
    kMarking,
    kTaken,
  };

  void Store(uint64_t epoch) EXCLUDES(mu_);
  void Stored(uint64_t epoch, const Status& status) EXCLUDES(mu_);
  void OlderEnded() EXCLUDES(mu_);
  void TakeWhenSettled() EXCLUDES(mu_);

  const Deps deps_;
  mutable Mutex mu_;
  uint64_t epoch_ GUARDED_BY(mu_);
  Stage stage_ GUARDED_BY(mu_) = Stage::kFound;
  // Of the epoch taken last; those of `epoch_` once that is taken.
  std::shared_ptr<EpochOrders> orders_ GUARDED_BY(mu_);
  int ending_ GUARDED_BY(mu_) = 0;                       // dropped orders that are not at their end
  std::deque<NamenodeCommand> waiting_ GUARDED_BY(mu_);  // all of `epoch_`
  uint64_t ignored_ GUARDED_BY(mu_) = 0;  // the epoch that was last logged as ignored
  const std::shared_ptr<WorkGuard> guard_ = std::make_shared<WorkGuard>();  // calls back outlive us
};

}  // namespace tusk::datanode
