// One task attempt while it runs: rebuilds the stage's operators, runs them, and is the context
// they see.
//
// Owns:    the attempt's operators and its scratch directory.
// Threads: Run on one thread; Kill, Check, SetProgress, Note and the driver's answers on any.
// Life:    Run once. The scratch directory goes when the attempt ends.
// Fails:   Run never fails itself: whatever happened, a thrown exception of user code too, stands
//          in the outcome.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "common/base/clock.h"
#include "common/concurrent/mutex.h"
#include "mapreduce/engine/plan/output_committer.h"
#include "mapreduce/engine/plan/stage.h"
#include "mapreduce/engine/plan/task.h"
#include "mapreduce/engine/plan/task_context.h"
#include "mapreduce/engine/plan/task_protocol.h"
#include "mapreduce/engine/runner/local_block_store.h"

namespace tusk::mapreduce {

// What an attempt needs of its runner.
class TaskHost {
 public:
  virtual ~TaskHost() = default;
  virtual const std::string& application_id() const = 0;
  virtual std::optional<std::string> Option(std::string_view key) const = 0;
  virtual MemoryLedger& ledger() = 0;
  virtual LocalBlockStore& block_store() = 0;
  virtual ShuffleService& shuffle_service() = 0;
  virtual FileSystem& default_file_system() = 0;
  virtual OutputCommitter& committer() = 0;
  virtual const std::string& work_directory() const = 0;
  // A path below one of the runner's local directories that belongs to this attempt.
  virtual std::string ScratchPath(const TaskAttemptId& id) const = 0;
  // Asks the driver and waits; false also when the attempt is killed meanwhile.
  virtual bool AskToCommit(const TaskAttemptId& id, const std::function<Status()>& check) = 0;
  virtual StatusOr<std::shared_ptr<const std::string>> FetchBroadcast(
      BroadcastId id, const std::function<Status()>& check) = 0;
  virtual StatusOr<std::vector<std::string>> WaitAtBarrier(
      AtBarrier arrival, const std::function<Status()>& check) = 0;
  virtual int64_t child_memory() const = 0;
};

class TaskExecution final : public TaskContext {
 public:
  TaskExecution(std::shared_ptr<const StagePlan> plan, TaskSpec spec, TaskHost* host);

  TaskOutcome Run();
  void Kill();
  double progress() const { return progress_.load(); }

  // TaskContext
  const TaskAttemptId& attempt() const override { return spec_.id; }
  int stage_partitions() const override { return plan_->partitions; }
  JobMode mode() const override { return plan_->mode; }
  const std::string& application_id() const override { return host_->application_id(); }
  Status Check() const override;
  Counters& counters() override { return outcome_.counters; }
  MemoryLedger& memory() override { return host_->ledger(); }
  BlockStore& blocks() override { return blocks_; }
  FileSystem& file_system() override { return host_->default_file_system(); }
  std::optional<std::string> Option(std::string_view key) const override {
    return host_->Option(key);
  }
  StatusOr<std::string> ScratchDirectory() override;
  const std::string& work_directory() const override { return host_->work_directory(); }
  int shuffle_partitions() const override { return plan_->shuffle_partitions; }
  StatusOr<std::unique_ptr<ShuffleSink>> OpenShuffleSink(
      const ShuffleWriteOptions& options) override;
  void SetMapOutput(MapOutput output) override { outcome_.map_output = std::move(output); }
  StatusOr<std::string> OutputDirectory() override;
  void SetResult(std::string bytes) override { outcome_.result = std::move(bytes); }
  StatusOr<std::shared_ptr<const std::string>> Broadcast(BroadcastId id) override;
  void SetProgress(double fraction) override { progress_.store(fraction); }
  void Watch(const std::atomic<int64_t>* steps) override EXCLUDES(mu_);
  void Note(std::string_view line) override EXCLUDES(mu_);
  std::string_view properties() const override { return spec_.properties; }
  int64_t child_memory() const override { return host_->child_memory(); }
  StatusOr<std::vector<std::string>> AllGather(std::string message) override;
  void NoteHotKey(int partition, std::string text, int64_t records) override;
  void ForbidRetry() override { outcome_.forbids_retry = true; }
  bool AskToCommit() override;
  void NoteInputRange(const std::string& path, int64_t offset, int64_t length) override;
  void NoteInputVersion(const std::string& path, int64_t version) override {
    outcome_.input_versions.emplace_back(path, version);
  }

  // For how long the user's code has made no step; asked again and again. `again`: it could not.
  Duration StandsStill(TimePoint now, bool again) EXCLUDES(mu_);

 private:
  friend class StageInputs;

  Status RunOperators();
  Status RunGuarded();  // with exceptions turned into a status
  Status Finish();      // commit
  void CleanUp(bool committed);
  ShuffleAttempt NewShuffleAttempt();
  // The spec's input for (node, input, partition); null when the driver had none to give.
  const ShuffleInput* FindRead(LineageId node, int input, int partition) const;
  std::string_view FindSplit(LineageId node, int partition) const;
  void NoteFetchFailure(const FetchFailure& failure) { outcome_.fetch_failure = failure; }
  std::string Notes() const EXCLUDES(mu_);

  const std::shared_ptr<const StagePlan> plan_;
  const TaskSpec spec_;
  TaskHost* const host_;

  LocalBlockStore::View blocks_;
  TaskOutcome outcome_;
  std::vector<HotKey> noted_keys_;
  std::string scratch_;
  bool output_opened_ = false;
  bool denied_ = false;
  std::atomic<bool> killed_{false};
  std::atomic<double> progress_{0};

  mutable Mutex mu_;
  std::string notes_ GUARDED_BY(mu_);  // the last lines
  const std::atomic<int64_t>* steps_ GUARDED_BY(mu_) = nullptr;
  int64_t seen_steps_ GUARDED_BY(mu_) = -1;
  TimePoint last_step_ GUARDED_BY(mu_) = {};
};

}  // namespace tusk::mapreduce
