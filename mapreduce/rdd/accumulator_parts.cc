#include "mapreduce/rdd/accumulator_parts.h"

#include <stdexcept>

#include "common/concurrent/mutex.h"
#include "mapreduce/engine/plan/serializer.h"

namespace tusk::rdd {
namespace {

thread_local std::map<int64_t, std::unique_ptr<AccumulatorSum>>* task_parts = nullptr;

class Totals {
 public:
  static Totals& OfProcess() {
    static Totals totals;
    return totals;
  }

  int64_t Add(std::weak_ptr<AccumulatorSum> total) {
    MutexLock lock(mu_);
    if (totals_.size() >= sweep_at_) {
      std::erase_if(totals_, [](const auto& entry) { return entry.second.expired(); });
      sweep_at_ = 2 * totals_.size() + 16;
    }
    totals_[++last_id_] = std::move(total);
    return last_id_;
  }

  std::shared_ptr<AccumulatorSum> Find(int64_t id) {
    MutexLock lock(mu_);
    const auto found = totals_.find(id);
    return found == totals_.end() ? nullptr : found->second.lock();
  }

 private:
  Mutex mu_;
  std::map<int64_t, std::weak_ptr<AccumulatorSum>> totals_ GUARDED_BY(mu_);
  int64_t last_id_ GUARDED_BY(mu_) = 0;
  size_t sweep_at_ GUARDED_BY(mu_) = 0;
};

Status BadParts() {
  return DataLossError("what a task has added to an accumulator does not decode");
}

}  // namespace

int64_t RegisterAccumulator(std::weak_ptr<AccumulatorSum> total) {
  return Totals::OfProcess().Add(std::move(total));
}

std::unique_ptr<AccumulatorSum>& TaskPartOf(int64_t id) {
  if (task_parts == nullptr) {
    throw std::logic_error("Accumulator::Add must be called on the task's own thread");
  }
  return (*task_parts)[id];
}

TaskAccumulators::TaskAccumulators() {
  task_parts = &parts_;
}

TaskAccumulators::~TaskAccumulators() {
  task_parts = nullptr;
}

void TaskAccumulators::AppendTo(std::string* result) const {
  if (result->empty() && parts_.empty()) return;
  const uint64_t own_bytes = result->size();
  Writer out(result);
  for (const auto& [id, part] : parts_) {
    out.Raw(id);
    out.String(part->Bytes());
  }
  out.Raw(own_bytes);
}

Status TakeAccumulatorParts(std::string* result) {
  if (result->empty()) return Status::Ok();
  uint64_t own_bytes = 0;
  if (result->size() < sizeof(own_bytes)) return BadParts();
  const size_t end = result->size() - sizeof(own_bytes);
  std::memcpy(&own_bytes, result->data() + end, sizeof(own_bytes));
  if (own_bytes > end) return BadParts();
  for (Reader in(std::string_view(*result).substr(own_bytes, end - own_bytes)); !in.AtEnd();) {
    int64_t id = 0;
    std::string_view part;
    if (!in.Raw(&id) || !in.String(&part)) return BadParts();
    const auto total = Totals::OfProcess().Find(id);
    if (total != nullptr && !total->AddBytes(part)) return BadParts();
  }
  result->resize(own_bytes);
  return Status::Ok();
}

}  // namespace tusk::rdd
