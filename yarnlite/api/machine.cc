#include "yarnlite/api/machine.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <sstream>
#include <thread>
#include <vector>

#include "common/base/text.h"

namespace tusk::yarnlite {
namespace {

// Nothing where there is no such file, or no number in it ("max").
std::optional<int64_t> NumberIn(const std::string& file, int word = 0) {
  std::ifstream in(file);
  std::string text;
  for (int i = 0; i <= word; ++i) in >> text;
  return in ? ParseNumber<int64_t>(text) : std::nullopt;
}

// "/a/b" -> "/a/b", "/a", "": a bound of any of them binds.
std::vector<std::string> WithParents(std::string group) {
  std::vector<std::string> groups;
  while (!group.empty() && group != "/") {
    groups.push_back(group);
    group.resize(group.rfind('/') == std::string::npos ? 0 : group.rfind('/'));
  }
  groups.emplace_back();
  return groups;
}

// A line of /proc/self/cgroup: "0::/group" (version 2) or "4:cpu,cpuacct:/group" (version 1).
struct Membership {
  std::vector<std::string> controllers;
  std::string group;

  bool Has(const std::string& controller) const {
    return std::ranges::find(controllers, controller) != controllers.end();
  }
};

std::vector<Membership> Memberships(const std::string& root) {
  std::vector<Membership> all;
  std::ifstream in(root + "/proc/self/cgroup");
  for (std::string line; std::getline(in, line);) {
    const size_t first = line.find(':');
    const size_t second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos) continue;
    Membership membership;
    std::istringstream names(line.substr(first + 1, second - first - 1));
    for (std::string name; std::getline(names, name, ',');) membership.controllers.push_back(name);
    membership.group = line.substr(second + 1);
    all.push_back(std::move(membership));
  }
  return all;
}

void Lower(std::optional<int64_t> bound, int64_t* value) {
  if (bound && *bound > 0) *value = std::min(*value, *bound);
}

std::optional<int64_t> Cores(std::optional<int64_t> quota, std::optional<int64_t> period) {
  if (!quota || !period || *quota <= 0 || *period <= 0) return std::nullopt;
  return (*quota + *period - 1) / *period;
}

}  // namespace

Resource MachineResources(const std::string& root) {
  int64_t bytes = static_cast<int64_t>(::sysconf(_SC_PHYS_PAGES)) * ::sysconf(_SC_PAGESIZE);
  int64_t cores = std::max(1u, std::thread::hardware_concurrency());
  const std::string groups = root + "/sys/fs/cgroup";
  for (const Membership& membership : Memberships(root)) {
    const bool second_version = membership.controllers.empty();
    for (const std::string& group : WithParents(membership.group)) {
      if (second_version) {
        Lower(NumberIn(groups + group + "/memory.max"), &bytes);
        const std::string cpu = groups + group + "/cpu.max";  // "200000 100000"
        Lower(Cores(NumberIn(cpu, 0), NumberIn(cpu, 1)), &cores);
      }
      if (membership.Has("memory")) {
        Lower(NumberIn(groups + "/memory" + group + "/memory.limit_in_bytes"), &bytes);
      }
      if (membership.Has("cpu")) {
        const std::string cpu = groups + "/cpu" + group + "/cpu.cfs_";
        Lower(Cores(NumberIn(cpu + "quota_us"), NumberIn(cpu + "period_us")), &cores);
      }
    }
  }
  return {bytes >> 20, static_cast<int32_t>(cores)};
}

}  // namespace tusk::yarnlite
