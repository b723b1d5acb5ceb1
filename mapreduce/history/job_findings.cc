#include "mapreduce/history/job_findings.h"

#include "mapreduce/history/quantity.h"

namespace tusk::mapreduce {
namespace {

// Names the stage's longest attempt if it is far above the others, and else gives their mean.
std::string AboutItsTasks(const JobView& job, const StageView& stage) {
  const AttemptDetail* longest = nullptr;
  for (const AttemptDetail& attempt : job.attempts) {
    if (attempt.stage != stage.status->id || attempt.state > AttemptState::kSucceeded) continue;
    if (longest == nullptr || attempt.run_ms > longest->run_ms) longest = &attempt;
  }
  const int succeeded = stage.detail.succeeded;
  if (longest == nullptr || succeeded < 1) return "";
  const double busy = SecondsBetween(0, stage.detail.busy_ms);
  if (stage.status->tasks == 1) return "; its only task ran for " + SecondsText(busy / succeeded);
  const double took = SecondsBetween(0, longest->run_ms);
  const bool ended = longest->state == AttemptState::kSucceeded;
  const double others =
      ended && succeeded > 1 ? std::max(0.0, busy - took) / (succeeded - 1) : busy / succeeded;
  if (took < 2 * others || took < stage.seconds / 3) {
    return "; its tasks took " + SecondsText(busy / succeeded) + " on average";
  }
  return "; partition " + std::to_string(longest->partition) + " alone " +
         (ended ? "took " : "has taken ") + SecondsText(took) + " on " + longest->host +
         ", the others " + SecondsText(others) + " on average";
}

bool Mentions(const StageView* stage, const char* word) {
  return stage != nullptr && stage->detail.operators.find(word) != std::string::npos;
}

}  // namespace

std::string SlowestThing(const JobView& job) {
  const auto stage = std::ranges::max_element(job.stages, {}, &StageView::seconds);
  if (stage == job.stages.end() || stage->status->start_ms == 0) return "";
  const std::string of_all = " of " + SecondsText(job.seconds);
  // The first stage's time includes the wait for runners, which is not its tasks' fault.
  const auto first = std::ranges::min_element(job.attempts, {}, &AttemptDetail::start_ms);
  if (first != job.attempts.end() && job.detail.attempts_left_out == 0) {
    const double waited = SecondsBetween(stage->status->start_ms, first->start_ms);
    if (waited > stage->seconds / 2) {
      return "The slowest part is the wait for the first runner, with " + SecondsText(waited) +
             of_all + ".";
    }
  }
  return "The slowest part is " + stage->Title() + ", with " + SecondsText(stage->seconds) +
         of_all + AboutItsTasks(job, *stage) + ".";
}

std::string TimeLeftText(const ProgramStatus& status) {
  if (status.left_ms < 0) return "";
  const int64_t seconds = status.left_ms / 1000 + 1;
  const std::string text = seconds < 100
                               ? "about " + std::to_string(seconds) + " s left"
                               : "about " + std::to_string((seconds + 30) / 60) + " min left";
  // Stages that never began and stand before the running ones belong to jobs that are over.
  const auto running =
      std::ranges::find_if(status.stages, [](const auto& stage) { return stage.running > 0; });
  const auto later = std::ranges::count(running, status.stages.end(), 0, &StageStatus::start_ms);
  if (later == 0) return text;
  return text + ", then " + std::to_string(later) + (later == 1 ? " more stage" : " more stages");
}

std::string SkewCure(const JobView& job, const StageView& stage) {
  const StageView* const reader = job.ReaderOf(stage);
  const bool map_reduce = reader != nullptr && reader->status->name.starts_with("Reduce ");
  if (!stage.detail.key_to_blame) {
    const std::string cure =
        "No single key was found to fill it. Use more partitions, ranges from a sample, or a "
        "partitioner of your own";
    return cure + (job.detail.python ? " (partitionBy)." : map_reduce ? "." : " (PartitionBy).");
  }
  const std::string why = "All records of a key go to one task, so more partitions will not help. ";
  if (job.detail.python) {
    return why +
           "Salt the key: add a random number to it, and in a join repeat the other side's record "
           "for each number. Or broadcast the small side of a join, and look keys up in map().";
  }
  if (map_reduce) {
    return why +
           "Give the job a combiner. Or salt the key: add a random number to it, and merge the "
           "partial results in a second job.";
  }
  if (Mentions(reader, "Join") || Mentions(reader, "CoGroup")) {
    return why +
           "Use SaltedJoin, which spreads a hot key over several tasks. If the other side is "
           "small, Broadcast it and look keys up in a Map.";
  }
  return why +
         "Use SaltedReduceByKey, which spreads a hot key over several tasks, or give the key a "
         "partition of its own with PartitionBy.";
}

}  // namespace tusk::mapreduce
