// The queues as capacity-scheduler.xml describes them, and who may use which.
// docs/operations/queues.md explains the keys.
#pragma once

#include <climits>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/security/user.h"

namespace tusk::yarnlite {

inline constexpr std::string_view kQueueKeyPrefix = "yarn.scheduler.capacity.";

// Hadoop's "alice,bob staff,guests": users, a blank, groups. "*" is everybody and " " nobody.
struct AccessList {
  bool everybody = false;
  std::set<std::string> users;
  std::set<std::string> groups;

  // Adds those whom `text` names.
  void Add(std::string_view text);
  bool Allows(const User& user) const;
};

// The settings of one queue, including what it inherits from its parents.
struct QueueSettings {
  std::vector<std::string> children;  // Their paths. Only a queue without any takes applications.
  double capacity = 1;                // The part of its parent that it is guaranteed, from 0 to 1.
  double maximum_capacity = 1;        // The part of its parent's maximum that it may hold.
  double weight = -1;                 // As written, or -1 if the capacity is a percentage.
  bool stopped = false;
  bool fifo = false;
  bool preemptable = true;
  double user_limit_factor = -1;  // Times the guarantee is the most for one user; -1 is no limit.
  double minimum_user_limit = 0;  // Up to this part of the guarantee, users are served in order.
  double master_share = 0.5;
  int maximum_applications = 10'000;
  int max_parallel_apps = INT_MAX;
  // In seconds from an application's submission. 0 is no limit, and no default.
  int64_t maximum_lifetime = 0;
  int64_t default_lifetime = 0;
  std::optional<AccessList> submitters;  // Without a list, everybody may submit.
  AccessList administrators;

  bool MaySubmit(const User& user) const {
    return !submitters || submitters->Allows(user) || administrators.Allows(user);
  }
  // For how many seconds an application may live that asks for `asked`. For both, 0 is no limit.
  int64_t LifetimeFor(int64_t asked) const;
};

// One entry of queue-mappings, such as "u:alice:research" or "g:staff:%user".
struct QueueMapping {
  bool of_group = false;
  std::string who;
  std::string queue;
};

// A default-constructed one has the single queue "default".
struct QueueConfig {
  // By path, so that a parent stands before its children.
  std::map<std::string, QueueSettings> queues{{"root", {.children = {"root.default"}}},
                                              {"root.default", {}}};
  std::vector<QueueMapping> mappings;
  bool mappings_override = false;  // Mappings also apply to those who name a queue.

  // `values` are the keys below kQueueKeyPrefix, without it. Keys that have no effect are added to
  // `unread`. An error names the key and what would be right.
  static StatusOr<QueueConfig> Parse(const std::map<std::string, std::string>& values,
                                     std::vector<std::string>* unread);

  // The path of the queue that `name` means: a path, a path without "root.", or a last part that
  // only one queue has.
  std::optional<std::string> PathOf(const std::string& name) const;
  bool HasOnlyDefault() const { return queues.size() == 2 && queues.contains("root.default"); }
  // The name of the queue for an application that `user` submits to `asked`.
  std::string Map(const User& user, const std::string& asked) const;
};

// What users call the queue at `path`: the path without "root.".
std::string QueueNameOf(const std::string& path);

}  // namespace tusk::yarnlite
