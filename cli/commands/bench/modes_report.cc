#include "cli/commands/bench/modes_report.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "cli/commands/bench/modes_summary.h"
#include "cli/commands/dfs/format.h"
#include "common/base/quantity.h"

namespace tusk::cli {
namespace {

std::string OrDash(bool there, std::string text) {
  return there ? std::move(text) : "-";
}

std::string Locality(const ModeFigures& way) {
  if (way.input_tasks == 0) return "-";
  return PercentText(static_cast<double>(way.descriptor_tasks) /
                     static_cast<double>(way.input_tasks));
}

nlohmann::json Json(const ModeFigures::SlowDisks& disks) {
  if (disks.count == 0) return nullptr;
  return {{"count", disks.count},
          {"bytes", disks.bytes},
          {"seeks", disks.seeks},
          {"seconds", disks.seconds},
          {"expected_seconds", disks.expected_seconds},
          {"busiest_seconds", disks.busiest_seconds},
          {"waiting_seconds", disks.waiting_seconds}};
}

nlohmann::json Json(const std::optional<DiskSpeed>& speed) {
  if (!speed.has_value()) return nullptr;
  return {{"bytes_per_second", speed->bytes_per_second}, {"seek_seconds", ToSeconds(speed->seek)}};
}

nlohmann::json Json(const ModeFigures& way) {
  nlohmann::json phases = nlohmann::json::object();
  for (const ModeFigures::Phase& phase : way.phases) phases[phase.name] = phase.seconds;
  return {{"program", way.program},
          {"mode", way.mode},
          {"wall_seconds", way.wall_seconds},
          {"run_seconds", way.run_seconds},
          {"phase_seconds", phases},
          {"iteration_seconds", way.iterations},
          {"jobs", way.jobs},
          {"counters_complete", way.HasAllCounters()},
          {"tasks", way.tasks},
          {"failed_tasks", way.failed_tasks},
          {"cpu_seconds", way.CpuSeconds()},
          {"input_records", way.input_records},
          {"dfs_bytes_read", way.dfs_read},
          {"dfs_bytes_written", way.dfs_written},
          {"spilled_bytes", way.spilled},
          {"cache_bytes_written_to_disk", way.cache_written},
          {"cache_bytes_read_from_disk", way.cache_read},
          {"shuffled_bytes", way.shuffled},
          {"cache_hits", way.cache_hits},
          {"cache_misses", way.cache_misses},
          {"input_tasks", way.input_tasks},
          {"descriptor_only_tasks", way.descriptor_tasks},
          {"disk_bytes", way.HasDiskBytes() ? nlohmann::json(way.DiskBytes()) : nullptr},
          {"disk_bytes_measured", way.carried_bytes.has_value()},
          {"disks", Json(way.disks)},
          {"runner_memory_peak_bytes", way.memory_peak}};
}

nlohmann::json VerdictsJson(const ModesReport& report) {
  nlohmann::json verdicts = nlohmann::json::array();
  for (const ProgramSummary& program : Summarize({report})) {
    const ProgramSummary::OnDisk& on = program.disks.front();
    verdicts.push_back({{"title", program.title},
                        {"verdict", on.verdict.KindName()},
                        {"gain", on.verdict.gain},
                        {"gain_low", on.verdict.range.low},
                        {"gain_high", on.verdict.range.high},
                        {"headline", on.verdict.headline},
                        {"reason", on.verdict.reason}});
  }
  return verdicts;
}

nlohmann::json Json(const ModesReport& report) {
  nlohmann::json programs = nlohmann::json::array();
  for (const ModesComparison& comparison : report.programs) {
    nlohmann::json ways = nlohmann::json::array();
    for (const ModeFigures& way : comparison.ways) ways.push_back(Json(way));
    programs.push_back({{"name", comparison.name},
                        {"input", comparison.input},
                        {"compared", comparison.compared},
                        {"agree", comparison.agree},
                        {"agreement", comparison.agreement},
                        {"reasons", comparison.reasons},
                        {"ways", ways}});
  }
  return {{"cluster", report.cluster},          {"runs", report.FewestRuns()},
          {"verdicts", VerdictsJson(report)},   {"disk", Json(report.disk)},
          {"agree", report.AllAgree()},         {"programs", programs},
          {"busy_machine", report.busy_machine}};
}

std::string FiguresTable(const ModesComparison& comparison) {
  std::vector<std::string> header = {"way",       "wall",  "start-up",   "first it.",
                                     "later it.", "read",  "spilled",    "shuffled",
                                     "written",   "by fd", "memory peak"};
  const bool slow = !comparison.ways.empty() && comparison.ways.front().disks.count > 0;
  if (slow) header.emplace_back("on disks");
  std::vector<bool> right(header.size(), true);
  right[0] = false;
  TextTable table(right);
  table.AddRow(header);
  for (const ModeFigures& way : comparison.ways) {
    std::vector<std::string> row = {
        way.Way(),
        SecondsText(way.wall_seconds),
        SecondsText(way.StartSeconds()),
        OrDash(!way.iterations.empty(), SecondsText(way.FirstIteration())),
        OrDash(way.iterations.size() > 1, SecondsText(way.LaterIteration())),
        way.CountedBytes(way.dfs_read),
        way.CountedBytes(way.WrittenToLocalDisks()),
        way.CountedBytes(way.shuffled),
        way.CountedBytes(way.dfs_written),
        Locality(way),
        OrDash(way.memory_peak > 0, BytesText(way.memory_peak))};
    if (slow) row.push_back(SecondsText(way.disks.seconds));
    table.AddRow(std::move(row));
  }
  return table.Render();
}

}  // namespace

bool ModesReport::AllAgree() const {
  return std::ranges::all_of(programs, &ModesComparison::agree);
}

size_t ModesReport::FewestRuns() const {
  size_t fewest = SIZE_MAX;
  for (const ModesComparison& comparison : programs) {
    for (const ModeFigures& way : comparison.ways)
      fewest = std::min(fewest, way.run_seconds.size());
  }
  return fewest;
}

std::string ComparisonText(const ModesComparison& comparison) {
  std::string out = comparison.name + ": " + comparison.input + "\n" + FiguresTable(comparison);
  if (comparison.compared) out += comparison.agree ? "results agree: " : "RESULTS DISAGREE: ";
  out += comparison.agreement + "\n";
  for (const std::string& sentence : comparison.reasons) out += "- " + sentence + "\n";
  return out;
}

std::string ModesJson(const std::vector<ModesReport>& reports) {
  nlohmann::json all = nlohmann::json::array();
  for (const ModesReport& report : reports) all.push_back(Json(report));
  return (all.size() == 1 ? all.front() : all).dump(2) + "\n";
}

std::string SlowDiskLine(const DiskSpeed& speed) {
  return "Disks are slowed to " + speed.ToString() + ": one simulated hard disk for each worker.";
}

std::string PageCacheNote(const ModesReport& report) {
  if (report.disk.has_value()) {
    return "No page cache hides the slow disks: every read and every replica is paid for. "
           "Programs and Tusk's libraries reach the workers beforehand.";
  }
  return "Inputs were written or read before, so they come from the machine's memory as far as "
         "it reaches: on cold disks reading again would cost more (--disk hdd).";
}

std::string FootNote(const ModesReport& report) {
  return "Each figure is of a way's median run, and the modes take turns; wall time counts from "
         "the "
         "submission until the submitter knows the end. " +
         PageCacheNote(report) +
         (report.disk.has_value()
              ? " 'on disks' adds up all workers' disks, which work side by side."
              : "") +
         " 'by fd': share of the tasks with input that read all of it through a descriptor passed "
         "by the DataNode on their own worker. 'spilled' includes cached partitions on local "
         "disks. 'memory peak' is of the largest runner.";
}

}  // namespace tusk::cli
