#include "namenode/blocks/node_directory.h"

namespace tusk::namenode {

NodeDirectory::NodeDirectory(const std::vector<DatanodeDescriptor>& nodes) {
  std::unordered_map<std::string, std::vector<NodeIndex>> by_rack;
  for (NodeIndex i = 0; i < nodes.size(); ++i) {
    const DatanodeInfo& info = nodes[i].info;
    const DatanodeId& id = info.id;
    const std::string host_and_port = id.host_name + ":" + std::to_string(id.xfer_port);
    for (const std::string& name :
         {id.uuid, id.ip_addr, id.host_name, id.XferAddr(), host_and_port}) {
      std::vector<NodeIndex>& named = by_name_[name];
      if (named.empty() || named.back() != i) named.push_back(i);
    }
    if (!nodes[i].alive) continue;
    by_rack[info.network_location].push_back(i);
    streams_ += info.xceiver_count;
  }
  for (const auto& [rack, members] : by_rack) {
    racks_[rack] = {live_.size(), members.size()};
    live_.insert(live_.end(), members.begin(), members.end());
  }
}

NodeDirectory::Range NodeDirectory::RangeOf(const std::string& rack) const {
  const auto found = racks_.find(rack);
  return found == racks_.end() ? Range() : found->second;
}

std::span<const NodeIndex> NodeDirectory::LiveOn(const std::string& rack) const {
  const Range range = RangeOf(rack);
  return live().subspan(range.begin, range.size);
}

NodePool NodeDirectory::LiveOutside(const std::string& rack) const {
  const Range range = RangeOf(rack);
  return {live().first(range.begin), live().subspan(range.begin + range.size)};
}

std::span<const NodeIndex> NodeDirectory::Named(const std::string& name) const {
  const auto found = by_name_.find(name);
  if (found == by_name_.end()) return {};
  return found->second;
}

double NodeDirectory::MeanStreams() const {
  if (live_.empty()) return 0;
  return static_cast<double>(streams_) / static_cast<double>(live_.size());
}

}  // namespace tusk::namenode
