#include "mapreduce/history/job_view.h"

#include "mapreduce/history/job_folding.h"

namespace tusk::mapreduce {
namespace {

constexpr size_t kMostAttempts = 5000;
constexpr size_t kMostEntries = 256;  // It holds for stages, and for the lists in each.

}  // namespace

JobView::JobView(const ProgramStatus& status, const ProgramDetail& detail, int64_t now_ms)
    : status(status),
      detail(detail),
      attempts(LastOf(detail.attempts, kMostAttempts)),
      queries(LastOf(detail.queries, kMostEntries)),
      end_ms(running() ? now_ms : status.finish_ms) {
  seconds = SecondsBetween(status.start_ms, end_ms);
  const auto details = LastOf(detail.stages, kMostEntries);
  for (const StageStatus& stage : LastOf(status.stages, kMostEntries)) {
    if (!stages.empty() && stage.id <= stages.back().status->id) continue;
    StageView view{.status = &stage, .done = stage.done};
    if (const auto found = std::ranges::find(details, stage.id, &StageDetail::id);
        found != details.end()) {
      view.detail = *found;
      // The status calls no task done whose output was dropped.
      if (stage.finish_ms != 0) view.done = std::min(found->succeeded, stage.tasks);
    } else {
      view.detail.partition_bytes = stage.shuffle_partition_bytes;
      view.detail.partitions = static_cast<int>(stage.shuffle_partition_bytes.size());
    }
    view.detail.parents.resize(std::min(view.detail.parents.size(), kMostEntries));
    view.detail.partition_bytes.resize(std::min(view.detail.partition_bytes.size(), kMostEntries));
    view.detail.operators.resize(std::min(view.detail.operators.size(), kMostEntries));
    if (view.detail.operators.empty()) view.detail.operators.push_back({stage.name});
    if (stage.start_ms != 0) {
      view.seconds =
          SecondsBetween(stage.start_ms, stage.finish_ms != 0 ? stage.finish_ms : end_ms);
    }
    stages.push_back(std::move(view));
  }
  actions = FoldActions(stages);
  for (const StageView& stage : stages) {
    for (const OperatorDetail& one : stage.detail.operators) {
      if (one.cache == CacheUse::kNone) continue;
      CacheUsers& users = cache_users[one.rdd];
      if (one.cache == CacheUse::kReads) {
        users.readers.push_back(&stage);
      } else if (stage.begun()) {
        users.fillers.push_back(&stage);
      }
    }
  }
}

const StageView* JobView::Find(StageId id) const {
  const auto found = std::ranges::lower_bound(stages, id.value(), {}, &StageView::number);
  return found != stages.end() && found->status->id == id ? &*found : nullptr;
}

double JobView::SecondsOf(const QueryDetail& query) const {
  return query.state == AttemptState::kRunning ? SecondsBetween(query.start_ms, end_ms)
                                               : SecondsBetween(0, query.run_ms);
}

const StageView* JobView::ReaderOf(const StageView& stage) const {
  for (const StageView& other : stages) {
    if (std::ranges::count(other.detail.parents, stage.status->id) > 0) return &other;
  }
  return nullptr;
}

}  // namespace tusk::mapreduce
