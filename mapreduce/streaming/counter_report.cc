#include "mapreduce/streaming/counter_report.h"

#include <ctime>
#include <utility>

namespace tusk::mapreduce {
namespace {

constexpr std::pair<std::string_view, std::string_view> kRecordCounters[] = {
    {counter::kMapInputRecords, "Map input records"},
    {counter::kMapOutputRecords, "Map output records"},
    {counter::kCombineInputRecords, "Combine input records"},
    {counter::kCombineOutputRecords, "Combine output records"},
    {counter::kReduceInputGroups, "Reduce input groups"},
    {counter::kReduceInputRecords, "Reduce input records"},
    {counter::kReduceOutputRecords, "Reduce output records"},
};

std::string LogLine(const std::string& message) {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  char time[32];
  std::strftime(time, sizeof(time), "%F %T", ::localtime_r(&now, &local));
  return time + (" INFO " + message) + "\n";
}

}  // namespace

std::string CounterReport(const Counters& counters, const std::string& output) {
  std::string lines = "\tMap-Reduce Framework\n";
  int count = 0;
  const auto add = [&](std::string_view name, int64_t value) {
    lines += "\t\t" + std::string(name) + "=" + std::to_string(value) + "\n";
    ++count;
  };
  for (const auto& [name, shown] : kRecordCounters)
    add(shown, counters.Get(counter::kTaskGroup, name));
  for (const auto& [group, names] : counters.groups()) {
    if (group.starts_with("org.apache.hadoop.") || group.starts_with("Tusk ")) continue;
    lines += "\t" + group + "\n";
    for (const auto& [name, value] : names) add(name, value);
  }
  return LogLine("mapreduce.Job: Counters: " + std::to_string(count)) + lines +
         LogLine("streaming.StreamJob: Output directory: " + output);
}

}  // namespace tusk::mapreduce
