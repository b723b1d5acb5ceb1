// What an operation on the namespace works with: the state and its lock, the checks that every
// operation makes, and the edit log. The operations are free functions over it (ops/operations.h).
//
// An operation that changes something takes the writer lock, makes its checks, builds one typed edit
// and calls Log. That appends the edit and applies it by the very code that replay uses (apply.h).
// The answer may leave only when the log is synced; the call entry sees to that.
//
// Owns:    the state, the edit log, held calls, the watch over the disk. Borrows the rest; it outlives
//          this.
// Threads: thread-safe. One reader/writer lock, held for microseconds, never over I/O. Lock order:
//          namesystem, then leases, blocks, datanodes (docs/design/locking.md). Long walks give the
//          lock up every 5,000 inodes and find their place again by id.
// Life:    that of the Namesystem which derives from it.
// Fails:   Log refuses on a standby. Before the disk is full only reads are answered, as in safe mode.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "journal/log/edit_log.h"
#include "namenode/blocks/block_manager.h"
#include "namenode/blocks/datanode_manager.h"
#include "namenode/namesystem/disk_watch.h"
#include "namenode/namesystem/edit_events.h"
#include "namenode/namesystem/held_calls.h"
#include "namenode/namesystem/namespace_state.h"
#include "namenode/namesystem/namesystem_types.h"
#include "namenode/namesystem/permission.h"

namespace tusk::proto::edits {
class EditOp;
}

namespace tusk::namenode {

// kStandby, on which clients go on at another NameNode.
Status NotOurTurn();

class OpContext {
 public:
  const NamesystemOptions& options() const { return options_; }
  const Clock& clock() const { return *clock_; }
  int64_t NowMs() const { return clock_->WallMillis(); }
  // These four have locks of their own.
  BlockManager& blocks() const { return *blocks_; }
  DatanodeManager& datanodes() const { return *datanodes_; }
  LeaseManager& leases() const { return *leases_; }
  const TokenRegistry& tokens() const { return *tokens_; }

  // ---- paths and permissions ---------------------------------------------------------------------

  PermissionChecker Checker(const Caller& caller) const REQUIRES_SHARED(mu);
  // kPermissionDenied "Access denied for user bob. Superuser privilege is required for operation X".
  Status CheckSuperuser(const Caller& caller, const std::string& operation) const;
  StatusOr<ResolvedPath> ResolveToRead(const std::string& path) const REQUIRES_SHARED(mu);
  // For a change, so a path into a snapshot is refused.
  StatusOr<ResolvedPath> Resolve(const std::string& path) const REQUIRES_SHARED(mu);
  // For a name that is to be made: also checks its text, and that no file stands in the way.
  StatusOr<ResolvedPath> ResolveNew(const Caller& caller, const std::string& path) const
      REQUIRES_SHARED(mu);
  // As Resolve, and the path must be a file: kFileNotFound.
  StatusOr<ResolvedPath> ResolveFile(const std::string& path, bool to_read = false) const
      REQUIRES_SHARED(mu);

  // ---- whether anything may change ---------------------------------------------------------------

  // Whether edits may be appended: from BeginTurn to EndTurn (shared_log.h). It does not say that
  // this NameNode is active, which begins later and may end earlier (namenode/ha/role_state.h).
  bool may_append() const { return may_append_.load(std::memory_order_acquire); }
  bool shares_log() const { return disk_.log_is_shared(); }
  bool LowOnRoom() const { return disk_.LogIsFull(); }
  // Whether what DataNodes bring about is logged. Else it comes up again when that is so.
  bool MayLog() const { return may_append() && !LowOnRoom(); }
  // Only reads are answered: too few blocks are reported, the administrator said so, or the disk is
  // nearly full.
  bool InSafeMode() const { return LowOnRoom() || blocks_->InSafeMode(); }
  bool InManualSafeMode() const { return blocks_->InManualSafeMode(); }
  // What follows "... Name node is in safe mode."; empty when it is not.
  std::string SafeModeTip() const;
  // kSafeMode "<doing>. Name node is in safe mode." and why, on further lines. kStandby when it is
  // another NameNode's turn.
  Status CheckNotInSafeMode(const std::string& doing) const;

  // ---- changing ------------------------------------------------------------------------------------

  // The first answer to this very call, if it has come before.
  const RetryCache::Entry* FindRetry(const Caller& caller) const REQUIRES_SHARED(mu);
  // Appends `op` to the log and applies it. With `retried`, its identity goes into the edit. An
  // edit that would not apply, or that the log has no room for, is not logged: the error says why.
  Status Log(proto::edits::EditOp* op, const Caller* retried = nullptr) REQUIRES(mu);
  // Has what was deleted freed in the background, in slices.
  void ScheduleFreeing();
  // The last edit that was applied.
  TxId last_txid() const { return edit_log_->last_appended(); }
  // The last edit that is durable.
  TxId synced_txid() const { return edit_log_->synced(); }
  // The next events of durable edits, as EventHistory::Read gives them.
  EventPage ReadEvents(TxId from) const EXCLUDES(mu);
  // Somebody follows the events, so more of them are kept from now on.
  void WatchEvents() const EXCLUDES(mu);
  void SetProtectedDirectories(ProtectedDirectories directories) EXCLUDES(mu);

  // What the operator has decided, as the log has it.
  OperatorDecisions decisions() const EXCLUDES(mu);
  // `changed` runs at once, and then on the background executor whenever an edit has changed the
  // retired workers. There is one such listener.
  void OnDecisions(const std::function<void()>& changed) EXCLUDES(mu);

  mutable SharedMutex mu;
  NamespaceState state GUARDED_BY(mu);
  HeldCalls held;
  // Ids have to be skipped before any is given out. It changes under the lock.
  std::atomic<bool> must_skip_ids{true};
  // Runs `work` in the background, unless StopWork comes first.
  void Post(std::function<void()> work) { executor_->Post(guard_.Wrap(std::move(work))); }

 protected:
  friend class Checkpoints;
  friend class SharedLog;

  struct Parts {
    const Clock* clock = nullptr;
    Executor* executor = nullptr;
    BlockManager* blocks = nullptr;
    DatanodeManager* datanodes = nullptr;
    journal::Journal* journal = nullptr;
    DiskWatch::Look disk_space;
  };
  OpContext(NamesystemOptions options, Parts parts);
  ~OpContext() = default;

  journal::EditLog& edit_log() const { return *edit_log_; }
  // Does what a logged edit says, to names and to blocks. `op` has been checked against the state.
  void Apply(TxId txid, const proto::edits::EditOp& op) REQUIRES(mu);
  // Makes the operator's safe mode what the log says.
  void ObeySafeMode() REQUIRES(mu);
  // Frees all that was deleted, at a start, while nobody waits. What is in the tree is then found
  // without a climb to its root.
  void FreeAll() REQUIRES(mu);
  // Tells the block manager of the files whose higher replication only deleted snapshots had.
  void LowerReplications() REQUIRES(mu);
  void StopWork();

  NamesystemOptions options_;  // constant but for its protected directories

  // Constant after construction.
  const Clock* const clock_;
  Executor* const executor_;
  BlockManager* const blocks_;
  DatanodeManager* const datanodes_;
  LeaseManager* const leases_;
  const TokenRegistry* const tokens_;

  DiskWatch disk_;
  std::unique_ptr<journal::EditLog> edit_log_;  // constant once the image is loaded
  EventHistory events_ GUARDED_BY(mu);
  EditEvents edit_events_ GUARDED_BY(mu);
  std::function<void()> on_decisions_ GUARDED_BY(mu);
  std::atomic<bool> may_append_{false};  // changes under the lock
  std::atomic<bool> freeing_{false};     // a round is posted or running
  WorkGuard guard_;                      // last: background work ends first
};

}  // namespace tusk::namenode
