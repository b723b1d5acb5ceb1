// What happened to our replicas, numbered, kept until every NameNode has taken it.
//
// Numbers count from 1 within one incarnation of this process and are the same for all NameNodes;
// each reads at its own pace, by an EventReader. Above `max_kept` events the oldest go. Above
// `max_kept_for_absent` those go that every connected NameNode has taken: one that stays away for
// long must not fill our memory. Whoever comes too late for an event gets a full report.
//
// That a replica is begun is no news by itself: it is told with what comes next.
// Threads: thread-safe. `on_news` is called without the lock, from whatever thread changed a
//          replica, and must not block.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/concurrent/mutex.h"
#include "common/protocol/datanode_protocol.h"
#include "datanode/storage/replica_listener.h"

namespace tusk::datanode {

class EventLog final : public ReplicaListener {
 public:
  explicit EventLog(size_t max_kept = 1'000'000, size_t max_kept_for_absent = 20'000)
      : max_kept_(max_kept), max_kept_for_absent_(max_kept_for_absent) {}

  void OnReceiving(const Block& block, const std::string& storage_id) override;
  void OnReceived(const Block& block, const std::string& storage_id) override;
  void OnRepaired(const Block& block, const std::string& storage_id) override;
  void OnDeleted(const Block& block, const std::string& storage_id) override;
  void OnBadReplica(const Block& block, const std::string& storage_id) override;
  // Whether an order to delete has its answer already: see InvalidateBlocks::first_unread.
  bool HasAnswered(BlockId block, uint64_t first_unread) const EXCLUDES(mu_);
  // A replica of another DataNode.
  void AddBad(const BadReplica& bad) EXCLUDES(mu_);

  // The mark: what older epochs ordered is behind us.
  void AddEpochTaken(uint64_t epoch) EXCLUDES(mu_);
  // Once more, behind a full report that may have taken the mark's place.
  void RepeatEpochTaken() EXCLUDES(mu_);

  uint64_t last_number() const EXCLUDES(mu_);
  size_t kept() const EXCLUDES(mu_);

 private:
  friend class EventReader;

  // What one NameNode has been told. Guarded by mu_.
  struct Place {
    std::function<void()> on_news;  // empty: nobody listens
    uint64_t taken = 0;
    bool connected = false;
    std::deque<BadReplica> bad;  // to be told
  };

  void Add(ReplicaEvent event) EXCLUDES(mu_);
  void AddReplicaEvent(ReplicaEventType type, const Block& block, const std::string& storage_id,
                       bool repaired = false);
  void RememberLocked(const ReplicaEvent& event) REQUIRES(mu_);
  std::vector<Block> StillBadLocked() const REQUIRES(mu_);
  void TrimLocked() REQUIRES(mu_);
  // To be called without the lock.
  std::vector<std::function<void()>> ListenersLocked() const REQUIRES(mu_);

  const size_t max_kept_;
  const size_t max_kept_for_absent_;

  mutable Mutex mu_;
  uint64_t last_ GUARDED_BY(mu_) = 0;
  uint64_t marked_epoch_ GUARDED_BY(mu_) = 0;        // the newest there is a mark of
  std::deque<ReplicaEvent> events_ GUARDED_BY(mu_);  // consecutive, up to last_
  // The number of each block's last deletion. When the first table is full, it replaces the second.
  std::unordered_map<BlockId, uint64_t> deleted_[2] GUARDED_BY(mu_);
  std::map<BlockId, BadReplica> own_bad_ GUARDED_BY(mu_);
  std::vector<Place*> places_ GUARDED_BY(mu_);  // in their readers
};

// How far one NameNode has read the log.
//
// Threads: thread-safe. Life: the log outlives it.
class EventReader {
 public:
  explicit EventReader(EventLog* log);
  ~EventReader();
  EventReader(const EventReader&) = delete;
  EventReader& operator=(const EventReader&) = delete;

  void SetOnNews(std::function<void()> on_news);
  // Whether the NameNode can be told; when not, events need not wait for it for ever.
  void SetConnected(bool connected);

  // The next events after number `after`, `max` at most.
  std::vector<ReplicaEvent> After(uint64_t after, size_t max) const;
  void Taken(uint64_t up_to);
  uint64_t last_number() const { return log_->last_number(); }
  // Whether every event after `number` is still here.
  bool HasAllAfter(uint64_t number) const;
  void RepeatEpochTaken() { log_->RepeatEpochTaken(); }

  // Our own bad replicas that are neither repaired nor deleted.
  std::vector<Block> StillBad() const;
  // Bad replicas have no numbers: the oldest one not yet told, and that it was told.
  bool NextBad(BadReplica* bad) const;
  void PopBad();

 private:
  EventLog* const log_;
  EventLog::Place place_;
};

}  // namespace tusk::datanode
