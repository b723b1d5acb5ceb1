#include "mapreduce/history/job_page.h"

#include "common/base/quantity.h"
#include "mapreduce/history/job_charts.h"
#include "mapreduce/history/job_findings.h"

namespace tusk::mapreduce {
namespace {

constexpr int kRefreshSeconds = 3;
constexpr size_t kStagesDrawn = 16;
constexpr size_t kShufflesDrawn = 8;
constexpr size_t kSkewsNamed = 2;
constexpr size_t kFailuresListed = 20;
constexpr size_t kMostRows = 1000;

Html Note(const Html& text) {
  return Markup("<p class=\"subtitle\">{}</p>\n", {text});
}

Html BytesCell(int64_t bytes) {
  return bytes == 0 ? Html() : Markup("<span class=\"whole\">{}</span>", {BytesText(bytes)});
}

int64_t OwnCounter(const JobView& job, std::string_view name) {
  return job.status.counters.Get(counter::kTuskGroup, name);
}

Html Summary(const JobView& job) {
  const ProgramStatus& status = job.status;
  Html line =
      Markup("{} {} {} · {} · {} · {} mode",
             {StateHtml(status.state), job.running() ? "for" : "after", SecondsText(job.seconds),
              status.application_id, status.user, JobModeName(status.mode)});
  if (job.running() && status.left_ms >= 0) line += " · " + TimeLeftText(status);
  if (status.diagnostics.empty()) return Note(line);
  return Note(line) + Markup("<pre class=\"bad\">{}</pre>\n", {status.diagnostics});
}

// Returns the stages that have written a shuffle: skewed ones first, then by size.
std::vector<const StageView*> NotableShuffles(const JobView& job, size_t most) {
  std::vector<const StageView*> stages;
  for (const StageView& stage : job.stages) {
    if (stage.status->shuffle_bytes > 0 && !stage.detail.partition_bytes.empty())
      stages.push_back(&stage);
  }
  std::ranges::sort(stages, std::greater(), [](const StageView* stage) {
    return std::pair(!stage->status->skew.empty(), stage->status->shuffle_bytes);
  });
  stages.resize(std::min(stages.size(), most));
  return stages;
}

std::string ShuffleName(const JobView& job, const StageView& stage) {
  const StageView* const reader = job.ReaderOf(stage);
  return "The shuffle from " + stage.Title() + (reader != nullptr ? " to " + reader->Title() : "");
}

Html Findings(const JobView& job) {
  const std::string slowest = SlowestThing(job);
  Html out = slowest.empty() ? Html() : Markup("<p class=\"finding\">{}</p>\n", {slowest});
  for (const StageView* stage : NotableShuffles(job, kSkewsNamed)) {
    if (stage->status->skew.empty()) break;
    out += Markup("<p class=\"finding skew\">{} is skewed: <b>{}.</b><br>\n{}</p>\n",
                  {ShuffleName(job, *stage), stage->status->skew, SkewCure(job, *stage)});
  }
  return out;
}

Html Graph(const JobView& job) {
  if (job.stages.empty()) return HtmlParagraph("The program has begun no job.");
  Html out = HtmlHeading("Stages") + StageGraph(LastOf(job.stages, kStagesDrawn));
  if (job.stages.size() > kStagesDrawn)
    out += Note(Markup("These are the last {} stages.", {kStagesDrawn}));
  return out;
}

Html StageTable(const JobView& job) {
  Html rows;
  for (const StageView& stage : job.stages) {
    const StageStatus& status = *stage.status;
    rows += HtmlRow({StageMark(status.id) + stage.number(),
                     stage.detail.operators.empty() ? status.name : stage.detail.operators,
                     Markup("{}/{}", {stage.done, status.tasks}),
                     Markup("<span class=\"whole\">{}</span>", {SecondsText(stage.seconds)}),
                     BytesCell(stage.detail.input_bytes), BytesCell(status.shuffle_bytes),
                     BytesCell(stage.detail.output_bytes), status.failed_attempts,
                     stage.detail.recomputed});
  }
  if (rows.empty()) return {};
  return HtmlHeading("Stage by stage") +
         HtmlTable({"Stage", "Operators", "Tasks", "Time", "Read", "Shuffled", "Written", "Failed",
                    "Computed again"},
                   rows);
}

Html Tasks(const JobView& job) {
  if (job.attempts.empty()) return {};
  Html note = "An attempt has its stage's colour; failed ones are red, killed ones grey.";
  if (job.detail.attempts_left_out > 0) {
    note += Markup(" {} short or early ones are left out.", {job.detail.attempts_left_out});
  }
  if (const int64_t shared = OwnCounter(job, counter::kSharedPartitions); shared > 0) {
    note += Markup(" Tiny partitions that ran in another one's task: {}.", {shared});
  }
  return HtmlHeading("Tasks by worker") + TimeLine(job) + Note(note);
}

Html Failures(const JobView& job) {
  Html rows;
  size_t listed = 0;
  for (const AttemptDetail& attempt : job.attempts) {
    if (attempt.state != AttemptState::kFailed || ++listed > kFailuresListed) continue;
    rows += HtmlRow({attempt.stage.value(), attempt.partition, attempt.host,
                     Markup("<pre>{}</pre>", {attempt.message})});
  }
  if (rows.empty()) return {};
  return HtmlHeading("Failed attempts") + HtmlTable({"Stage", "Partition", "Worker", "Why"}, rows);
}

Html Partitions(const JobView& job) {
  Html out;
  for (const StageView* stage : NotableShuffles(job, kShufflesDrawn)) {
    out += Markup(
        "<h3>{}: {} in {} {}</h3>\n{}",
        {ShuffleName(job, *stage), BytesText(stage->status->shuffle_bytes),
         stage->detail.partitions, stage->detail.partitions == 1 ? "partition" : "partitions",
         PartitionChart(*stage)});
    Html rows;
    for (const HotKey& key : LastOf(stage->status->hot_keys, kMostRows)) {
      rows +=
          HtmlRow({Markup("<code>{}</code>", {key.text}), CountText(key.records), key.partition});
    }
    if (!rows.empty()) out += HtmlTable({"Frequent key", "Records, about", "Partition"}, rows);
  }
  return out.empty() ? out : HtmlHeading("Partition sizes") + out;
}

Html Cached(const JobView& job) {
  const int64_t misses = OwnCounter(job, counter::kCacheMisses);
  if (job.detail.cached.empty() && misses == 0) return {};
  Html rows;
  for (const CachedDetail& node : LastOf(job.detail.cached, kMostRows)) {
    rows += HtmlRow({node.name + (node.released && job.running() ? " (released)" : ""),
                     Markup("{}/{}", {node.held, node.partitions}), BytesCell(node.memory_bytes),
                     BytesCell(node.disk_bytes), node.recomputed});
  }
  return HtmlHeading("Cached partitions") +
         HtmlTable({"RDD", "Cached", "In memory", "On disk", "Computed again"}, rows) +
         Note(
             Markup("Tasks found a partition in the cache {} times and had to compute it {} times.",
                    {OwnCounter(job, counter::kCacheHits), misses}));
}

Html CounterTables(const JobView& job) {
  Html out;
  for (const auto& [group, counters] : job.status.counters.groups()) {
    Html rows;
    for (const auto& [name, value] : counters) rows += HtmlRow({name, value});
    out += Markup("<h3>{}</h3>\n<div class=\"figures\">{}</div>", {group, HtmlTable({}, rows)});
  }
  return out.empty() ? out : HtmlHeading("Counters") + out;
}

}  // namespace

Html StateHtml(ProgramState state) {
  const char* const style = state == ProgramState::kSucceeded  ? "good"
                            : state > ProgramState::kSucceeded ? "bad"
                                                               : "";
  return Markup("<b class=\"{}\">{}</b>", {style, ProgramStateName(state)});
}

std::string RenderJobPage(const ProgramStatus& status, const ProgramDetail& detail, int64_t now_ms,
                          const PageHeader& header) {
  const JobView job(status, detail, now_ms);
  Html body;
  for (const auto section :
       {Summary, Findings, Graph, Tasks, Failures, Partitions, Cached, StageTable, CounterTables}) {
    body += section(job);
  }
  return HtmlPage(header, status.name.empty() ? status.application_id : status.name, body,
                  job.running() ? kRefreshSeconds : 0);
}

}  // namespace tusk::mapreduce
