// What the ResourceManager has decided and not yet sent: records for its log, replies, and commands
// for nodes. Replies and commands leave in the order in which they were decided.
//
// Owns:    what waits. Borrows the tables, the link and the clock.
// Threads: not thread-safe; it is used under the core's lock. What Take returns runs without that.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "yarnlite/resourcemanager/records.h"

namespace tusk::yarnlite {

class StateLog;

// How commands reach a node. Called without locks, one caller at a time, must not block.
class NodeLink {
 public:
  virtual ~NodeLink() = default;
  // Dropped when the session is no longer there: its next registration tells what it missed.
  virtual void Send(NodeSession session, NodeCommand command) = 0;
};

class Outbox {
 public:
  Outbox(const ApplicationTable* applications, const NodeTable* nodes, NodeLink* link,
         const Clock* clock)
      : applications_(applications), nodes_(nodes), link_(link), clock_(clock) {}

  // Drops the changes that were not written. With a null log, none are written.
  void SetLog(std::shared_ptr<StateLog> log);
  const std::shared_ptr<StateLog>& log() const { return log_; }
  // As StateLog::CheckRoom.
  Status CheckRoom(int64_t bytes) const;

  // A change that is merely added here is written within a second, and nobody waits for it.
  ChangedRecords& changed() { return changed_; }
  // Nothing leaves before the changes so far are durable.
  void AwaitChanges() { awaits_changes_ = true; }
  // Adds an application's or a node's record to the changes, and awaits them.
  template <class Id>
  void Log(const Id& id) {
    changed_.Add(id);
    AwaitChanges();
  }
  void WriteIfAwaited();
  void WriteIfDue();

  void Reply(std::function<void()> reply) { waiting_.push_back(std::move(reply)); }
  // These two wait for the log, and are dropped if the term ends before.
  void ReplyWhenDurable(std::function<void()> reply);
  void Send(const NodeId& id, NodeCommand command);
  // Writes the awaited changes, and returns the replies and commands that wait.
  std::deque<std::function<void()>> Take();

 private:
  void Write();

  const ApplicationTable* const applications_;
  const NodeTable* const nodes_;
  NodeLink* const link_;
  const Clock* const clock_;

  std::shared_ptr<StateLog> log_;
  ChangedRecords changed_;
  bool awaits_changes_ = false;
  TimePoint last_write_;
  std::deque<std::function<void()>> waiting_;
};

}  // namespace tusk::yarnlite
