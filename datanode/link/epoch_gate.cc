#include "datanode/link/epoch_gate.h"

#include "common/base/log.h"
#include "common/fault/planted_bug.h"

namespace tusk::datanode {
namespace {

constexpr size_t kMaxWaiting = 10'000;

PLANTED_BUG(kObeysOld, "planted.datanode_obeys_old_epoch");

}  // namespace

uint64_t EpochGate::epoch() const {
  MutexLock lock(mu_);
  return epoch_;
}

bool EpochGate::NoteEpoch(uint64_t epoch) {
  std::shared_ptr<EpochOrders> older;
  {
    MutexLock lock(mu_);
    if (epoch < epoch_) {
      if (std::exchange(ignored_, epoch) != epoch) {
        LOG_WARN("orders of a namenode with an older epoch are ignored epoch={} newest={}", epoch,
                 epoch_);
      }
      return false;
    }
    if (epoch == epoch_ && stage_ != Stage::kFound) return true;
    epoch_ = epoch;
    stage_ = Stage::kStoring;
    waiting_.clear();  // of an epoch that never counted
    older = std::move(orders_);
    if (older != nullptr) ++ending_;
  }
  if (older != nullptr) {
    older->Drop();
    deps_.end_dropped();
    older.reset();  // OlderEnded follows here, or when the last order under way is done
  }
  Store(epoch);
  return true;
}

void EpochGate::RetryStoring() {
  uint64_t epoch = 0;
  {
    MutexLock lock(mu_);
    if (stage_ != Stage::kNotStored) return;
    stage_ = Stage::kStoring;
    epoch = epoch_;
  }
  Store(epoch);
}

void EpochGate::Store(uint64_t epoch) {
  deps_.store_epoch(epoch, [this, epoch, guard = guard_](const Status& status) {
    guard->Wrap([&] { Stored(epoch, status); })();
  });
}

void EpochGate::Stored(uint64_t epoch, const Status& status) {
  {
    MutexLock lock(mu_);
    if (epoch != epoch_) return;  // a higher one is being stored
    stage_ = status.ok() ? Stage::kStored : Stage::kNotStored;
  }
  if (status.ok()) return TakeWhenSettled();
  LOG_ERROR("epoch not stored, tried again with the next heartbeat epoch={} error={}", epoch,
            status);
}

void EpochGate::OlderEnded() {
  {
    MutexLock lock(mu_);
    --ending_;
  }
  TakeWhenSettled();
}

void EpochGate::TakeWhenSettled() {
  uint64_t epoch = 0;
  {
    MutexLock lock(mu_);
    if (stage_ != Stage::kStored || ending_ > 0) return;
    stage_ = Stage::kMarking;
    epoch = epoch_;
  }
  deps_.epoch_taken(epoch);
  std::deque<NamenodeCommand> waiting;
  std::shared_ptr<EpochOrders> orders;
  {
    MutexLock lock(mu_);
    if (epoch != epoch_) return;  // a higher one has come
    stage_ = Stage::kTaken;
    orders = std::make_shared<EpochOrders>(guard_->Wrap([this] { OlderEnded(); }));
    orders_ = orders;
    waiting = std::exchange(waiting_, {});
  }
  LOG_INFO("epoch taken epoch={} orders_waiting={}", epoch, waiting.size());
  for (const NamenodeCommand& command : waiting) deps_.carry_out(command, orders);
}

bool EpochGate::Run(const NamenodeCommand& command) {
  NoteEpoch(command.epoch);
  EpochOrdersPtr orders;
  {
    MutexLock lock(mu_);
    if (command.epoch != epoch_ && !kObeysOld.Chosen()) return true;  // a higher one is known
    if (stage_ != Stage::kTaken) {
      if (waiting_.size() >= kMaxWaiting) return false;
      waiting_.push_back(command);
      return true;
    }
    orders = orders_;
  }
  deps_.carry_out(command, orders);
  return true;
}

}  // namespace tusk::datanode
