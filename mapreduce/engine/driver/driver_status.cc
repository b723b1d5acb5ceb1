// The part of Driver that tells followers and pages how the program stands.
#include <algorithm>

#include "mapreduce/engine/driver/driver.h"

namespace tusk::mapreduce {
namespace {

// Returns how long a task of the stage takes, going by those that are done or else by those at work.
std::optional<Duration> UsualTime(const StageDetail& stage,
                                  const std::vector<RunningAttempt>& at_work, TimePoint now) {
  if (stage.succeeded > 0)
    return Duration(std::chrono::milliseconds(stage.busy_ms)) / stage.succeeded;
  for (const RunningAttempt& attempt : at_work) {
    if (const auto left = attempt.Left(now)) return now - *attempt.begun + *left;
  }
  return std::nullopt;
}

}  // namespace

std::string Driver::page_url() const {
  MutexLock lock(mu_);
  return program_.page_url;
}

int64_t Driver::millis_left() const {
  MutexLock lock(mu_);
  return MillisLeftLocked();
}

void Driver::SetPageUrl(std::string url) {
  MutexLock lock(mu_);
  program_.page_url = std::move(url);
}

void Driver::NoteQuery(const QueryDetail& query) {
  MutexLock lock(mu_);
  queries_.Note(query, clock_->WallMillis());
  if (program_.state == ProgramState::kPreparing) program_.state = ProgramState::kRunning;
  log_.Touch();
}

AttemptDetail Driver::DetailOf(const RunnerState& runner, const RunningAttempt& attempt,
                               AttemptState state, const std::string& message) const {
  const int64_t run_ms = attempt.begun ? ToMillis(clock_->Now() - *attempt.begun) : 0;
  return {.stage = attempt.id.stage,
          .partition = attempt.id.partition,
          .host = runner.hello.host,
          .start_ms = clock_->WallMillis() - run_ms,
          .run_ms = run_ms,
          .state = state,
          .speculative = attempt.speculative,
          .message = message,
          .number = attempt.id.attempt,
          .log_url = state == AttemptState::kFailed ? runner.log_url : ""};
}

void Driver::LogEndLocked(const RunnerState& runner, const RunningAttempt& attempt,
                          AttemptState state, const TaskOutcome& outcome) {
  using namespace counter;
  AttemptDetail detail = DetailOf(runner, attempt, state, outcome.message);
  const Counters& counters = outcome.counters;
  detail.read_bytes = counters.Get(kFileSystemGroup, kHdfsBytesRead) +
                      counters.Get(kTuskGroup, kShuffleLocalBytes) +
                      counters.Get(kTuskGroup, kShuffleRemoteBytes);
  detail.written_bytes = counters.Get(kFileSystemGroup, kHdfsBytesWritten) +
                         counters.Get(kTuskGroup, kShuffleBytesWritten);
  ended_attempts_.Add(std::move(detail));
}

// To the DAG scheduler a follower runs from the moment it is handed out.
void Driver::LeaveOutFollowersLocked(std::vector<StageStatus>* stages) const {
  std::map<StageId, int> waiting;
  for (const auto& [id, runner] : runners_) {
    for (const RunningAttempt& follower : runner.running.Waiting()) ++waiting[follower.id.stage];
  }
  for (StageStatus& stage : *stages) stage.running = std::max(0, stage.running - waiting[stage.id]);
}

int64_t Driver::MillisLeftLocked() const {
  std::map<StageId, std::vector<RunningAttempt>> by_stage;
  for (const auto& [id, runner] : runners_) {
    for (const RunningAttempt& attempt : runner.running.AtWork())
      by_stage[attempt.id.stage].push_back(attempt);
  }
  const TimePoint now = clock_->Now();
  Duration work{0};
  Duration longest{0};
  for (const auto& [id, at_work] : by_stage) {
    const StageState* const stage = dag_.FindStage(id);
    const auto usual = stage != nullptr ? UsualTime(stage->detail, at_work, now) : std::nullopt;
    if (!usual.has_value()) continue;
    const int64_t open = std::ssize(stage->tasks) - stage->count(TaskState::Phase::kDone);
    work += *usual * std::max<int64_t>(0, open - std::ssize(at_work));
    for (const RunningAttempt& attempt : at_work) {
      const Duration left =
          attempt.Left(now).value_or(std::max(Duration(0), *attempt.begun + *usual - now));
      work += left;
      longest = std::max(longest, left);
    }
  }
  // If only overdue tasks are left, nobody can say when they will end.
  if (work == Duration(0)) return -1;
  return ToMillis(std::max(longest, work / std::max(1, tasks_.slots())));
}

ProgramStatus Driver::Snapshot(ProgramDetail* detail) const {
  MutexLock lock(mu_);
  ProgramStatus status = program_;
  status.counters.Merge(dag_.counters());
  for (const auto& [job, counters] : earlier_counters_) status.counters.Merge(counters);
  dag_.FillStages(&status);
  if (status.stages.empty()) status.progress = queries_.Progress();
  LeaveOutFollowersLocked(&status.stages);
  status.left_ms = MillisLeftLocked();
  for (const auto& [id, runner] : runners_) {
    status.runners.push_back(runner.status);
    status.runners.back().running = static_cast<int>(runner.running.AtWork().size());
  }
  if (detail == nullptr) return status;
  detail->python = options_.python;
  dag_.FillDetail(status.stages, detail);
  ended_attempts_.Fill(detail);
  queries_.Fill(detail);
  detail->services = ended_services_;
  for (const Service* service : services_) detail->services.push_back(service->detail);
  for (const auto& [id, runner] : runners_) {
    for (const RunningAttempt& attempt : runner.running.AtWork()) {
      // An attempt whose stage is over has been told to stop.
      const bool wanted = dag_.FindStage(attempt.id.stage) != nullptr;
      detail->attempts.push_back(
          DetailOf(runner, attempt, wanted ? AttemptState::kRunning : AttemptState::kKilled));
    }
  }
  return status;
}

}  // namespace tusk::mapreduce
