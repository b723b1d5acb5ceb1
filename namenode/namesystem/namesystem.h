// The namespace of HDFS: files, directories, leases and the blocks of files. A thin facade: each
// operation is in a file of its own in ops/, as lock, check, append edit, apply, return.
//
// A mutation builds one typed edit, appends it to the log and applies it to the state by the very
// code that replay uses (apply.h), all under the writer lock. Whatever is answered may leave only
// when the log is synced up to the txid that was current: the edge asks WakeWhenSynced for them.
//
// Owns:    the namespace state, the edit log, held calls, the checkpointer. Borrows the rest; they
//          outlive it.
// Threads: thread-safe. One reader/writer lock, held for microseconds, never over I/O. Lock order:
//          namesystem, then leases, blocks, datanodes (docs/design/locking.md). Long walks give the
//          lock up every 5,000 inodes and find their place again by id.
// Life:    LoadImage() -> Follow(), Follow() ... BeginTurn() ... EndTurn(), Follow() ... -> Stop().
//          HaRole takes these steps (turns.cc), for a single NameNode too. Start(), any time after
//          LoadImage(), begins leases, checkpoints and freeing. After Stop no held call is open and
//          none of its work runs.
// Fails:   a log that cannot be written ends the process through `on_fatal`. Before its disk is
//          full the namesystem only answers reads, as in safe mode, until there is room again.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/concurrent/timer.h"
#include "common/io/env.h"
#include "common/protocol/client_protocol.h"
#include "common/protocol/datanode_protocol.h"
#include "common/protocol/file_status.h"
#include "common/protocol/located_block.h"
#include "common/protocol/waiting_recovery.h"
#include "common/security/user.h"
#include "namenode/blocks/block_manager.h"
#include "namenode/blocks/datanode_manager.h"
#include "namenode/edits/edit_log.h"
#include "namenode/edits/image.h"
#include "namenode/edits/journal.h"
#include "namenode/namesystem/held_calls.h"
#include "namenode/namesystem/namespace_state.h"
#include "namenode/namesystem/namesystem_types.h"
#include "namenode/namesystem/permission.h"
#include "namenode/namesystem/tree_walk.h"

namespace tusk::namenode {

class Checkpointer;

class Namesystem {
 public:
  struct Dependencies {
    const Clock* clock = nullptr;
    Timer* timer = nullptr;
    Executor* executor = nullptr;        // background work: freeing, checkpoints, lease checks
    Executor* reply_executor = nullptr;  // runs what waited for the log
    BlockManager* blocks = nullptr;
    DatanodeManager* datanodes = nullptr;
    Journal* journal = nullptr;
    std::unique_ptr<Image> image;
    std::function<void(Status)> on_fatal;  // the log cannot be written: end the process
    // Of the disk that log and image are on. Without it nobody looks at the room there.
    std::function<StatusOr<DiskSpace>()> disk_space;
  };

  Namesystem(NamesystemOptions options, Dependencies dependencies);
  ~Namesystem();

  // ---- life ------------------------------------------------------------------------------------

  // Reads the image, and tells the block manager every block and expected DataNode. The edits after it
  // come by Follow. kDataLoss when the image is damaged.
  Status LoadImage();
  void Start();
  void Stop();

  // ---- reading the log and taking turns at writing it (turns.cc); one of these at a time

  // Applies what another process has logged, by the code that live operations use. `edits` go on
  // behind the last one applied and are durable. An error means that log and image do not belong
  // together: the state is of no use then.
  Status Follow(const LoggedEdits& edits);
  // What the log has to continue for Follow to take it.
  EditChain chain() const EXCLUDES(mu_);
  // It is our turn: everything in the log is applied, and it takes our edits only, in `epoch`.
  // `begun` runs once a first one is durable. Nothing may be answered before, since until then the
  // end of the log is known to us alone. Leases begin anew, and block ids go on far above all that
  // another copy of this namespace can have given out.
  void BeginTurn(uint64_t epoch, std::function<void()> begun);
  // `proven` runs when an edit of ours has become durable after the call: the log is still ours.
  void ProveTurn(std::function<void()> proven);
  // Our turn is over: changes are refused with kStandby, held calls answered so. `settled` runs when
  // all that was logged is durable; then another one's edits may follow.
  void EndTurn(std::function<void()> settled);
  // Logs that edits of that level may follow, if it is higher than the log's and we may log.
  void RaiseFeatureLevel(int32_t level) EXCLUDES(mu_);
  int32_t feature_level() const EXCLUDES(mu_);
  // The log is lost: writes all that was applied into the image, durable or not, as of edit `txid`.
  // Waits. Afterwards the process has to start again from that image.
  Status SaveForNewLog(TxId txid) EXCLUDES(mu_);
  // Whether edits may be appended: from BeginTurn to EndTurn. It does not say that
  // this NameNode is active, which begins later and may end earlier (namenode/ha/role_state.h).
  bool may_append() const { return may_append_.load(std::memory_order_acquire); }
  // The last edit that was applied.
  TxId last_txid() const { return edit_log_->last_appended(); }

  // Of our last turn at writing the log.
  uint64_t epoch() const { return edit_log_->epoch(); }
  // The journal has begun a newer one for us.
  void SetEpoch(uint64_t epoch) { edit_log_->SetEpoch(epoch); }

  // Runs `work` when everything appended so far is durable: the block manager's LogGate.
  void WhenSynced(std::function<void()> work);
  // The same for work that only wakes a thread, without one in between: the RPC server's reply
  // gate.
  void WakeWhenSynced(std::function<void()> work);
  // The same, but after `limit` at the latest, for an answer that must not depend on the log.
  void WhenSyncedOrAfter(Duration limit, std::function<void()> work);
  // Whether WhenSynced would not have to wait.
  bool IsSynced() const {
    const TxId appended = last_txid();
    return edit_log_->synced() >= appended;
  }

  // What a DataNode's message means for the namespace. Called without any lock of the blocks'.
  void ApplyEffects(const BlockEffects& effects);

  // The image as it is stored, for another NameNode: what follows behind the key `after`.
  // kUnavailable while a checkpoint is written.
  StatusOr<ImagePage> ReadImagePage(const std::string& after);

  NamesystemCounts Counts() const EXCLUDES(mu_);
  const NamesystemOptions& options() const { return options_; }

  // ---- reading ---------------------------------------------------------------------------------

  StatusOr<std::optional<FileStatus>> GetFileInfo(const Caller& caller, const std::string& path)
      EXCLUDES(mu_);
  StatusOr<std::optional<FileStatus>> GetLocatedFileInfo(const Caller& caller,
                                                         const std::string& path) EXCLUDES(mu_);
  StatusOr<std::optional<DirectoryListing>> GetListing(const Caller& caller,
                                                       const std::string& path,
                                                       const std::string& start_after,
                                                       bool need_location) EXCLUDES(mu_);
  StatusOr<LocatedBlocks> GetBlockLocations(const Caller& caller, const std::string& path,
                                            int64_t offset, int64_t length) EXCLUDES(mu_);
  StatusOr<ContentSummary> GetContentSummary(const Caller& caller, const std::string& path)
      EXCLUDES(mu_);
  StatusOr<QuotaUsage> GetQuotaUsage(const Caller& caller, const std::string& path) EXCLUDES(mu_);
  // Whether the caller has these rights (FsAction bits) on the path: kAccessControl, kFileNotFound.
  Status CheckAccess(const Caller& caller, const std::string& path, FsAction action) EXCLUDES(mu_);
  StatusOr<int64_t> GetPreferredBlockSize(const Caller& caller, const std::string& path)
      EXCLUDES(mu_);
  StatusOr<bool> IsFileClosed(const Caller& caller, const std::string& path) EXCLUDES(mu_);
  // kFileNotFound when there is no such path; "/" else (no encryption zones).
  StatusOr<std::string> GetEnclosingRoot(const Caller& caller, const std::string& path)
      EXCLUDES(mu_);
  ServerDefaults GetServerDefaults() const { return options_.defaults; }

  // The next entries below cursor->root, at most `limit`; none at the end. No permission check:
  // for the administrator's fsck.
  StatusOr<std::vector<FsckEntry>> NextFsckEntries(FsckCursor* cursor, int limit) EXCLUDES(mu_);

  // ---- names and attributes --------------------------------------------------------------------

  StatusOr<bool> Mkdirs(const Caller& caller, const std::string& path, FsPermission masked,
                        bool create_parent) EXCLUDES(mu_);
  StatusOr<bool> Rename(const Caller& caller, const std::string& source, const std::string& target)
      EXCLUDES(mu_);
  Status Rename2(const Caller& caller, const std::string& source, const std::string& target,
                 bool overwrite, bool to_trash) EXCLUDES(mu_);
  StatusOr<bool> Delete(const Caller& caller, const std::string& path, bool recursive)
      EXCLUDES(mu_);
  StatusOr<bool> SetReplication(const Caller& caller, const std::string& path, int32_t replication)
      EXCLUDES(mu_);
  Status SetPermission(const Caller& caller, const std::string& path, FsPermission permission)
      EXCLUDES(mu_);
  // Empty: stays as it is.
  Status SetOwner(const Caller& caller, const std::string& path, const std::string& owner,
                  const std::string& group) EXCLUDES(mu_);
  // -1: stays as it is.
  Status SetTimes(const Caller& caller, const std::string& path, int64_t mtime_ms, int64_t atime_ms)
      EXCLUDES(mu_);

  // ---- writing files ---------------------------------------------------------------------------

  StatusOr<FileStatus> Create(const Caller& caller, const CreateArgs& args) EXCLUDES(mu_);
  StatusOr<AppendResult> Append(const Caller& caller, const std::string& path,
                                const std::string& client_name, uint32_t flags) EXCLUDES(mu_);
  // Answers through `held`, at once or, while the block before lacks its minimum of replicas,
  // within options.hold_limit; then kNotReplicatedYet.
  void AddBlock(const Caller& caller, const AddBlockArgs& args, HeldCall<LocatedBlock> held)
      EXCLUDES(mu_);
  // True once the file is closed; false when the last block's minimum of replicas is not reported
  // within options.hold_limit, or at once when the call may not be held.
  void Complete(const Caller& caller, const std::string& path, const std::string& client_name,
                const std::optional<ExtendedBlock>& last, InodeId file_id, HeldCall<bool> held)
      EXCLUDES(mu_);
  Status AbandonBlock(const Caller& caller, const ExtendedBlock& block, const std::string& path,
                      const std::string& client_name, InodeId file_id) EXCLUDES(mu_);
  Status Fsync(const Caller& caller, const std::string& path, const std::string& client_name,
               int64_t last_block_length, InodeId file_id) EXCLUDES(mu_);
  StatusOr<LocatedBlock> GetAdditionalDatanode(const Caller& caller,
                                               const AdditionalDatanodeArgs& args) EXCLUDES(mu_);
  StatusOr<LocatedBlock> UpdateBlockForPipeline(const Caller& caller, const ExtendedBlock& block,
                                                const std::string& client_name) EXCLUDES(mu_);
  Status UpdatePipeline(const Caller& caller, const std::string& client_name,
                        const ExtendedBlock& old_block, const ExtendedBlock& new_block,
                        const std::vector<DatanodeId>& new_nodes,
                        const std::vector<std::string>& storage_ids) EXCLUDES(mu_);
  Status RenewLease(const std::string& client_name);
  StatusOr<bool> RecoverLease(const Caller& caller, const std::string& path,
                              const std::string& client_name) EXCLUDES(mu_);
  // Lease recoveries that cannot end by themselves. No permission check: for the administrator.
  std::vector<WaitingRecovery> WaitingRecoveries() const EXCLUDES(mu_);
  // `name` is a DataNode that recoveries wait for, or the path of a file whose recovery waits. They
  // go on with the replicas that are left. Returns the paths of their files.
  StatusOr<std::vector<std::string>> GiveUp(const Caller& caller, const std::string& name)
      EXCLUDES(mu_);
  Status ReportBadBlocks(const Caller& caller, const std::vector<LocatedBlock>& blocks);

  // ---- cluster ---------------------------------------------------------------------------------

  FsStats GetFsStats() const;
  StatusOr<std::vector<DatanodeInfo>> GetDatanodeReport(const Caller& caller,
                                                        DatanodeReportType type);
  StatusOr<std::vector<DatanodeStorageReport>> GetDatanodeStorageReport(const Caller& caller,
                                                                        DatanodeReportType type);
  // What the operator has decided, as the log has it.
  OperatorDecisions decisions() const EXCLUDES(mu_);
  // Logs that these workers, and no others, are retired; in safe mode too. kStandby on a standby,
  // kSafeMode on a full disk, kFailedPrecondition while another NameNode is too old to read it.
  Status SetRetired(std::vector<std::string> entries) EXCLUDES(mu_);
  // `changed` runs at once, and then on the background executor whenever an edit has changed the
  // retired workers. There is one such listener.
  void OnDecisions(const std::function<void()>& changed) EXCLUDES(mu_);
  // Whether safe mode is on afterwards. It changes at once, and is logged as soon as that can be done.
  StatusOr<bool> SetSafeMode(const Caller& caller, SafeModeAction action);
  // Only reads are answered: too few blocks are reported, the administrator said so, or the disk is
  // nearly full.
  bool InSafeMode() const { return LowOnRoom() || blocks_->InSafeMode(); }
  bool InManualSafeMode() const { return blocks_->InManualSafeMode(); }
  void EnterSafeMode();
  // Those that we hear: stale ones count as alive for half a minute of silence, but not here.
  int live_datanodes() const { return datanodes_->Counts().heard; }
  // Whether edits find no room, as the journal says or the last look at the disk. A shared log lies
  // elsewhere: then our own disk only decides about checkpoints.
  bool LowOnRoom() const {
    return (low_on_room_.load() && !shares_log_) || journal_->low_on_room();
  }
  // Writes a checkpoint that holds all that was changed before the call, whatever is changed
  // meanwhile, and hands the image to `take`: until that returns there is no other checkpoint. The
  // error says why there is none.
  void SaveNamespace(std::function<void(StatusOr<Image*>)> take) EXCLUDES(mu_);
  // The same, and a copy of it. `scratch`: a file for the time being, on the NameNode's disk.
  void Backup(const NamespaceInfo& info, const std::string& scratch,
              std::function<void(StatusOr<NamespaceBackup>)> done) EXCLUDES(mu_);

  // There is a sign that the namespace is older than what DataNodes have: an older copy of its directory was put
  // back, or edits are lost. New ids are taken from far above those that anybody can know, and
  // replicas with ids in between, which belong to files that are not known here, are held back.
  // `why` stands in the log. kSafeMode on a full disk: then it is done as soon as there is room.
  Status SkipIds(const std::string& why) EXCLUDES(mu_);
  // What follows "... Name node is in safe mode."; empty when it is not.
  std::string SafeModeTip() const;

  // kPermissionDenied "Access denied for user bob. Superuser privilege is required for operation
  // X".
  Status CheckSuperuser(const Caller& caller, const std::string& operation) const;

 private:
  friend class Checkpointer;
  friend class NamesystemTestPeer;

  // A file's blocks, copied under the lock so that locating them needs none.
  struct FileBlocks {
    std::vector<BlockEntry> blocks;
    bool open = false;
  };
  // Registers the running attempt to be woken for a file; called under mu_.
  using WaitForFile = std::function<void(InodeId)>;
  // An operation that may have to wait: empty when it must, after calling `wait`.
  template <typename T>
  using Attempt = std::function<std::optional<StatusOr<T>>(const WaitForFile& wait)>;

  // ---- shared by the operations (ops/shared.cc) ------------------------------------------------

  PermissionChecker Checker(const Caller& caller) const REQUIRES_SHARED(mu_);
  StatusOr<ResolvedPath> Resolve(const std::string& path) const REQUIRES_SHARED(mu_);
  // For a name that is to be made: also checks its text, and that no file stands in the way.
  StatusOr<ResolvedPath> ResolveNew(const std::string& path) const REQUIRES_SHARED(mu_);
  // As Resolve, and the path must be a file: kFileNotFound.
  StatusOr<ResolvedPath> ResolveFile(const std::string& path) const REQUIRES_SHARED(mu_);
  // kSafeMode "<doing>. Name node is in safe mode." and why, on further lines. kStandby when it is
  // another NameNode's turn.
  Status CheckNotInSafeMode(const std::string& doing) const;
  // Appends `op` to the log and applies it. With `retried`, its identity goes into the edit. An
  // edit that would not apply, or that the log has no room for, is not logged: the error says why.
  Status Log(proto::edits::EditOp* op, const Caller* retried = nullptr) REQUIRES(mu_);
  // Does what a logged edit says, to names and to blocks. `op` has been checked against the state.
  void Apply(const proto::edits::EditOp& op) REQUIRES(mu_);
  // The first answer to this very call, if it has come before.
  const RetryCache::Entry* FindRetry(const Caller& caller) const REQUIRES_SHARED(mu_);
  int64_t NowMs() const { return clock_->WallMillis(); }
  // The file `holder` has open, by id or path; Hadoop's LeaseExpired texts.
  StatusOr<Inode*> FileOpenFor(const std::string& path, InodeId file_id,
                               const std::string& holder) const REQUIRES_SHARED(mu_);
  // The file whose last block is `block` and which `client_name` has open (pipeline recovery).
  StatusOr<Inode*> FileWritingBlock(const ExtendedBlock& block,
                                    const std::string& client_name) const REQUIRES_SHARED(mu_);
  static FileBlocks BlocksOf(const Inode& file) {
    return {{file.blocks.begin(), file.blocks.end()}, file.open};
  }
  LocatedBlocks Locate(const Caller& caller, const FileBlocks& file, int64_t offset,
                       int64_t length) const;
  Status CheckBlockPool(const ExtendedBlock& block) const;
  // Registered nodes, each once.
  Status CheckPipeline(const std::vector<DatanodeId>& nodes,
                       const std::vector<std::string>& storage_ids) const;
  // Blocks of files that the caller may read; unknown ones pass, they are ignored later.
  Status CheckBadBlocks(const Caller& caller, const std::vector<LocatedBlock>& blocks) const
      EXCLUDES(mu_);
  // kMaxDirectoryItems when `parent` takes no further entry.
  Status CheckRoom(const Inode& parent) const REQUIRES_SHARED(mu_);
  Status CheckReplication(const std::string& path, int32_t replication,
                          const std::string& client_name) const;
  // Every non-empty directory of the subtree must give the user all rights, and a sticky one holds
  // back what is not his (delete, to trash).
  Status CheckSubtree(const Caller& caller, const std::string& path) EXCLUDES(mu_);
  // For a call that has to wait. Runs `attempt` whenever something has happened to its file, until
  // it answers, for at most options.hold_limit; then `timeout` is the answer, and at once when the
  // call may not be held. `late` is run once, without a lock, before an answer that takes long.
  template <typename T>
  void Hold(Attempt<T> attempt, StatusOr<T> timeout, HeldCall<T> held,
            std::function<void()> late = nullptr);

  // ---- parts of single operations --------------------------------------------------------------

  // Empty when they have to wait, after calling `wait` if that is given.
  std::optional<StatusOr<LocatedBlock>> TryAddBlock(const Caller& caller, const AddBlockArgs& args,
                                                    const WaitForFile* wait) EXCLUDES(mu_);
  StatusOr<std::optional<LocatedBlock>> AllocateBlock(const Caller& caller,
                                                      const AddBlockArgs& args,
                                                      const WaitForFile* wait) REQUIRES(mu_);
  std::optional<StatusOr<bool>> TryComplete(const std::string& path, const std::string& client_name,
                                            const std::optional<ExtendedBlock>& last,
                                            InodeId file_id, const WaitForFile* wait) EXCLUDES(mu_);
  // Logs what the writer says of its last block, which lacks its replicas: what the pipeline does
  // not bring is then copied.
  void CommitLastBlock(const std::string& path, const std::string& client_name, const Block& last,
                       InodeId file_id) EXCLUDES(mu_);
  StatusOr<FileStatus> RetriedCreate(const RetryCache::Entry& entry) const REQUIRES_SHARED(mu_);
  StatusOr<AppendResult> RetriedAppend(const Caller& caller, const RetryCache::Entry& entry,
                                       uint32_t flags) const REQUIRES_SHARED(mu_);
  struct TreeCounts;
  StatusOr<TreeCounts> CountTree(const Caller& caller, const std::string& path) EXCLUDES(mu_);
  void UpdateAccessTime(InodeId file) EXCLUDES(mu_);
  // Closes the file, or starts the recovery of its last block. True: it is closed.
  StatusOr<bool> ReleaseLease(Inode* file) REQUIRES(mu_);
  // create, append and recoverLease meeting a file. True: it is closed now.
  StatusOr<bool> TakeOverLease(const char* operation, Inode* file, const std::string& path,
                               const std::string& holder, const std::string& host, bool force)
      REQUIRES(mu_);
  void CheckLeases() EXCLUDES(mu_);
  void DropExpiredRetries() EXCLUDES(mu_);

  // ---- life (namesystem.cc, background.cc) -----------------------------------------------------

  static constexpr int kInodesFreedAtOnce = 2000;
  using Saver = std::function<void(StatusOr<Image*>)>;

  // `op`: room for the edit, kept from one to the next. An edit of an early release that does not
  // apply is left out as a whole, with a logged line: none was ever answered.
  Status ApplyLogged(TxId txid, std::string_view payload, proto::edits::EditOp* op) REQUIRES(mu_);
  void LogFirstEdit() REQUIRES(mu_);
  Status LogSkippedIds() REQUIRES(mu_);
  void LogNothing() REQUIRES(mu_);  // an edit that changes nothing: once it is durable, all is
  void FreeReplayed() REQUIRES(mu_);
  void RestoreBlocks() REQUIRES(mu_);
  void ApplySynchronized(const BlockEffect& effect) EXCLUDES(mu_);
  void RestartRecovery(const BlockEffect& effect) EXCLUDES(mu_);
  void RememberDatanode(const DatanodeId& id) EXCLUDES(mu_);
  // Those that came while nothing could be logged.
  void RememberDatanodes() EXCLUDES(mu_);
  void ScheduleFreeing();
  void FreeDetached() EXCLUDES(mu_);
  void CheckpointIfDue() EXCLUDES(mu_);
  // `savers` wait for it.
  void WriteCheckpoint(const std::vector<Saver>& savers) EXCLUDES(mu_);
  StatusOr<NamespaceBackup> CopyImage(const NamespaceInfo& info, const std::string& scratch,
                                      Image* image) const;
  // Logs the operator's safe mode where the log says otherwise and takes edits; with `always` also
  // where it says the same, for a standby that has heard of a change which was never logged.
  void LogSafeMode(bool always) EXCLUDES(mu_);
  // Makes the operator's safe mode what the log says.
  void ObeySafeMode() REQUIRES(mu_);
  // What is held back may go. Nothing to do is no error.
  Status ReleaseReplicas() EXCLUDES(mu_);
  // Whether what DataNodes bring about is logged. Else it comes up again when that is so.
  bool MayLog() const { return may_append() && !LowOnRoom(); }
  void CheckRoom() EXCLUDES(mu_);

  // Constant after construction.
  const NamesystemOptions options_;
  const Clock* const clock_;
  Timer* const timer_;
  Executor* const executor_;
  Executor* const reply_executor_;
  BlockManager* const blocks_;
  DatanodeManager* const datanodes_;
  const std::function<void(Status)> on_fatal_;
  const std::function<StatusOr<DiskSpace>()> disk_space_;

  Journal* const journal_;
  const std::unique_ptr<Image> image_;
  const bool shares_log_;
  std::unique_ptr<EditLog> edit_log_;           // constant after LoadImage
  std::unique_ptr<Checkpointer> checkpointer_;  // constant after LoadImage

  mutable SharedMutex mu_;
  NamespaceState state_ GUARDED_BY(mu_);
  std::vector<Saver> savers_ GUARDED_BY(mu_);  // wait for the next checkpoint
  std::function<void()> on_decisions_ GUARDED_BY(mu_);
  LeaseManager* const leases_;  // in state_; has a lock of its own, so what needs no mu_ uses this
  int left_out_ GUARDED_BY(mu_) = 0;  // logged edits that did not apply

  std::atomic<bool> may_append_{false};  // changes under mu_
  std::atomic<bool> started_{false};
  HeldCalls held_;
  std::atomic<bool> freeing_{false};        // a round is posted or running
  std::atomic<bool> checkpointing_{false};  // likewise
  std::atomic<bool> cut_waits_{false};      // a checkpoint is cut and waits for the log
  std::atomic<bool> low_on_room_{false};
  std::atomic<int64_t> room_bytes_{0};     // at the last look
  std::atomic<bool> must_skip_ids_{true};  // before any is given out; changes under mu_
  std::atomic<int64_t> checkpoint_txid_{0};
  std::atomic<int64_t> checkpoint_time_ms_{0};
  TimePoint last_checkpoint_;  // the checkpoint timer's alone
  TimerHandle lease_timer_;
  TimerHandle checkpoint_timer_;
  TimerHandle held_timer_;
  TimerHandle room_timer_;
  WorkGuard guard_;  // last: background work ends first
};

}  // namespace tusk::namenode
