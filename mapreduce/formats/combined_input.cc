#include "mapreduce/formats/combined_input.h"

#include <algorithm>
#include <limits>
#include <map>

namespace tusk::mapreduce {
namespace {

// Opening a file costs as much as reading many kilobytes, so tiny files need several tasks too.
constexpr size_t kMostParts = 1000;

// The splits that are gathered for one task.
struct Pack {
  // If `split` does not fit, what was gathered goes to `full` first.
  void Add(const PartitionInput* split, int64_t most_bytes, std::vector<PartitionInput>* full) {
    if (parts.size() == kMostParts || bytes + split->length > most_bytes) MoveTo(full);
    parts.push_back(split);
    bytes += split->length;
  }

  // The task is local on the workers that hold all of its parts.
  void MoveTo(std::vector<PartitionInput>* full) {
    if (parts.empty()) return;
    PartitionInput combined{"", parts.front()->hosts, bytes};
    for (const PartitionInput* part : parts) {
      AppendLengthPrefixed(&combined.bytes, part->bytes);
      std::erase_if(combined.hosts, [part](const std::string& host) {
        return part->length > 0 && std::ranges::count(part->hosts, host) == 0;
      });
    }
    full->push_back(std::move(combined));
    *this = {};
  }

  std::vector<const PartitionInput*> parts;
  int64_t bytes = 0;
};

// The choice does not depend on the order of the replicas, which differs from run to run.
Pack& FullestOf(std::vector<std::string> hosts, std::map<std::string, Pack>& packs) {
  if (hosts.empty()) return packs[""];
  std::ranges::sort(hosts);
  return packs[*std::ranges::max_element(
      hosts, {}, [&packs](const std::string& host) { return packs[host].bytes; })];
}

}  // namespace

StatusOr<std::vector<PartitionInput>> CombineSplits(FileSystem& fs, const JobOptions& options,
                                                    const std::vector<PartitionInput>& splits) {
  constexpr int64_t kNotSet = std::numeric_limits<int64_t>::max();  // The key's default.
  ASSIGN_OR_RETURN(int64_t most,
                   SizeOption(options, "mapreduce.input.fileinputformat.split.maxsize", kNotSet));
  if (most == kNotSet) most = fs.DefaultBlockSize();
  std::vector<PartitionInput> combined;
  std::map<std::string, Pack> by_host;
  for (const PartitionInput& split : splits) {
    FullestOf(split.hosts, by_host).Add(&split, most, &combined);
  }
  Pack leftovers;
  for (const auto& [host, pack] : by_host) {
    for (const PartitionInput* split : pack.parts) leftovers.Add(split, most, &combined);
  }
  leftovers.MoveTo(&combined);
  return combined;
}

void CountAsOneTask(Counters& counters) {
  int64_t* const parts = counters.Cell(counter::kTuskGroup, counter::kInputTasks);
  int64_t* const local = counters.Cell(counter::kTuskGroup, counter::kDescriptorOnlyTasks);
  if (*parts == 0) return;
  *local = *local == *parts ? 1 : 0;
  *parts = 1;
}

}  // namespace tusk::mapreduce
