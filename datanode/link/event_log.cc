#include "datanode/link/event_log.h"

#include <algorithm>
#include <utility>

namespace tusk::datanode {
namespace {

constexpr size_t kMaxBad = 10'000;
constexpr size_t kDeletionsRemembered = 50'000;  // at least; twice as many take 4 MB
// Of NameNodes from before epochs were kept. They do not know the mark, and need none.
constexpr uint64_t kEpochWithoutMark = 1;

}  // namespace

// ---- what happens ------------------------------------------------------------------------------

void EventLog::OnReceiving(const Block& block, const std::string& storage_id) {
  AddReplicaEvent(ReplicaEventType::kReceiving, block, storage_id);
}
void EventLog::OnReceived(const Block& block, const std::string& storage_id) {
  AddReplicaEvent(ReplicaEventType::kReceived, block, storage_id);
}
void EventLog::OnRepaired(const Block& block, const std::string& storage_id) {
  AddReplicaEvent(ReplicaEventType::kReceived, block, storage_id, /*repaired=*/true);
}
void EventLog::OnDeleted(const Block& block, const std::string& storage_id) {
  AddReplicaEvent(ReplicaEventType::kDeleted, block, storage_id);
}
void EventLog::OnBadReplica(const Block& block, const std::string& storage_id) {
  const BadReplica bad{block, "", storage_id};
  {
    MutexLock lock(mu_);
    if (own_bad_.size() < kMaxBad) own_bad_[block.id] = bad;
  }
  AddBad(bad);
}

void EventLog::AddReplicaEvent(ReplicaEventType type, const Block& block,
                               const std::string& storage_id, bool repaired) {
  ReplicaEvent event;
  event.type = type;
  event.block = block;
  event.storage_uuid = storage_id;
  event.repaired = repaired;
  Add(std::move(event));
}

void EventLog::AddEpochTaken(uint64_t epoch) {
  if (epoch <= kEpochWithoutMark) return;
  {
    MutexLock lock(mu_);
    marked_epoch_ = std::max(marked_epoch_, epoch);
  }
  RepeatEpochTaken();
}

void EventLog::RepeatEpochTaken() {
  ReplicaEvent mark;
  mark.type = ReplicaEventType::kEpochTaken;
  {
    MutexLock lock(mu_);
    mark.epoch = marked_epoch_;
  }
  if (mark.epoch > 0) Add(std::move(mark));
}

void EventLog::Add(ReplicaEvent event) {
  std::vector<std::function<void()>> listeners;
  {
    MutexLock lock(mu_);
    // Nobody waits to hear of a replica that is only begun: it goes with the next event or
    // heartbeat.
    if (event.type != ReplicaEventType::kReceiving) listeners = ListenersLocked();
    event.number = ++last_;
    if (event.type == ReplicaEventType::kEpochTaken) {
      event.still_bad = StillBadLocked();
    } else {
      RememberLocked(event);
    }
    events_.push_back(std::move(event));
    TrimLocked();
  }
  for (const auto& listener : listeners) listener();
}

void EventLog::AddBad(const BadReplica& bad) {
  const auto same = [&](const BadReplica& known) {
    return known.block == bad.block && known.datanode_uuid == bad.datanode_uuid;
  };
  std::vector<std::function<void()>> listeners;
  {
    MutexLock lock(mu_);
    for (Place* place : places_) {
      // The same replica again and again says nothing new.
      if (std::any_of(place->bad.begin(), place->bad.end(), same)) continue;
      if (place->bad.size() >= kMaxBad) place->bad.pop_front();
      place->bad.push_back(bad);
    }
    listeners = ListenersLocked();
  }
  for (const auto& listener : listeners) listener();
}

std::vector<std::function<void()>> EventLog::ListenersLocked() const {
  std::vector<std::function<void()>> listeners;
  for (const Place* place : places_) {
    if (place->on_news) listeners.push_back(place->on_news);
  }
  return listeners;
}

// ---- what is kept ------------------------------------------------------------------------------

void EventLog::RememberLocked(const ReplicaEvent& event) {
  const bool deleted = event.type == ReplicaEventType::kDeleted;
  if (deleted) {
    if (deleted_[0].size() >= kDeletionsRemembered) deleted_[1] = std::exchange(deleted_[0], {});
    deleted_[0][event.block.id] = event.number;
  }
  const auto bad = own_bad_.find(event.block.id);
  if (bad == own_bad_.end()) return;
  // The replicas of a volume that fails go without an event, and a copy may come to another.
  if (deleted || event.repaired || event.storage_uuid != bad->second.storage_uuid) {
    own_bad_.erase(bad);
  }
}

std::vector<Block> EventLog::StillBadLocked() const {
  std::vector<Block> blocks;
  for (const auto& [id, bad] : own_bad_) blocks.push_back(bad.block);
  return blocks;
}

void EventLog::TrimLocked() {
  uint64_t taken_by_all = last_;
  uint64_t taken_by_connected = last_;
  bool any_connected = false;
  for (const Place* place : places_) {
    taken_by_all = std::min(taken_by_all, place->taken);
    if (!place->connected) continue;
    any_connected = true;
    taken_by_connected = std::min(taken_by_connected, place->taken);
  }
  for (; !events_.empty(); events_.pop_front()) {
    const uint64_t oldest = events_.front().number;
    const bool only_for_absent = any_connected && oldest <= taken_by_connected;
    const size_t room = only_for_absent ? std::min(max_kept_, max_kept_for_absent_) : max_kept_;
    if (oldest > taken_by_all && events_.size() <= room) return;
  }
}

bool EventLog::HasAnswered(BlockId block, uint64_t first_unread) const {
  if (first_unread == 0) return false;
  MutexLock lock(mu_);
  for (const auto& table : deleted_) {
    if (const auto found = table.find(block); found != table.end()) {
      return found->second >= first_unread;
    }
  }
  return false;
}

uint64_t EventLog::last_number() const {
  MutexLock lock(mu_);
  return last_;
}

size_t EventLog::kept() const {
  MutexLock lock(mu_);
  return events_.size();
}

// ---- one NameNode ------------------------------------------------------------------------------

EventReader::EventReader(EventLog* log) : log_(log) {
  MutexLock lock(log_->mu_);
  log_->places_.push_back(&place_);
}

EventReader::~EventReader() {
  MutexLock lock(log_->mu_);
  std::erase(log_->places_, &place_);
}

void EventReader::SetOnNews(std::function<void()> on_news) {
  MutexLock lock(log_->mu_);
  place_.on_news = std::move(on_news);
}

void EventReader::SetConnected(bool connected) {
  MutexLock lock(log_->mu_);
  place_.connected = connected;
}

std::vector<ReplicaEvent> EventReader::After(uint64_t after, size_t max) const {
  MutexLock lock(log_->mu_);
  const size_t kept = log_->events_.size();
  const uint64_t first = log_->last_ - kept;  // the number before the oldest kept
  const uint64_t skip = after > first ? after - first : 0;
  std::vector<ReplicaEvent> result;
  for (size_t i = skip; i < kept && result.size() < max; ++i) result.push_back(log_->events_[i]);
  return result;
}

void EventReader::Taken(uint64_t up_to) {
  MutexLock lock(log_->mu_);
  place_.taken = std::max(place_.taken, up_to);
  log_->TrimLocked();
}

bool EventReader::HasAllAfter(uint64_t number) const {
  MutexLock lock(log_->mu_);
  return number >= log_->last_ - log_->events_.size();
}

std::vector<Block> EventReader::StillBad() const {
  MutexLock lock(log_->mu_);
  return log_->StillBadLocked();
}

bool EventReader::NextBad(BadReplica* bad) const {
  MutexLock lock(log_->mu_);
  if (place_.bad.empty()) return false;
  *bad = place_.bad.front();
  return true;
}

void EventReader::PopBad() {
  MutexLock lock(log_->mu_);
  if (!place_.bad.empty()) place_.bad.pop_front();
}

}  // namespace tusk::datanode
