#include "mapreduce/engine/driver/cache_replicas.h"

#include <algorithm>
#include <climits>
#include <tuple>

namespace tusk::mapreduce {

void CacheReplicas::Computed(NodePartition partition, StorageLevel level, int64_t bytes) {
  if (level.replicas <= 1) return;
  tried_.erase(partition);
  due_[partition] = {level, bytes};
}

void CacheReplicas::Forget(LineageId node) {
  for (auto* partitions : {&due_, &tried_}) {
    partitions->erase(partitions->lower_bound({node, 0}), partitions->upper_bound({node, INT_MAX}));
  }
}

RunnerId CacheReplicas::NextTarget(const Hosts& holders, const Hosts& hosts) {
  const auto drawbacks = [&](const Hosts::value_type& runner) {
    return std::tuple(holders.contains(runner.first),
                      std::ranges::count(holders, runner.second, &Hosts::value_type::second),
                      copies_given_[runner.first]);
  };
  const RunnerId target = std::ranges::min_element(hosts, {}, drawbacks)->first;
  ++copies_given_[target];
  return target;
}

std::vector<PartitionCopy> CacheReplicas::TakeRound(const CacheLocations& locations,
                                                    const Hosts& hosts, int64_t bytes) {
  std::vector<PartitionCopy> copies;
  while (!due_.empty() && (copies.empty() || bytes > 0)) {
    const auto& [partition, wanted] = *tried_.insert(due_.extract(due_.begin())).position;
    const std::set<RunnerId>* known = locations.Holders(partition);
    if (known == nullptr) continue;
    Hosts holders;
    for (const RunnerId runner : *known) {
      if (hosts.contains(runner)) holders[runner] = hosts.at(runner);
    }
    if (holders.empty()) continue;
    const RunnerId from = holders.begin()->first;
    while (holders.size() < std::min<size_t>(wanted.level.replicas, hosts.size())) {
      const RunnerId to = NextTarget(holders, hosts);
      holders[to] = hosts.at(to);
      copies.push_back({partition, wanted.level, from, to});
      bytes -= wanted.bytes;
    }
  }
  return copies;
}

}  // namespace tusk::mapreduce
