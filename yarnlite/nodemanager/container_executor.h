// Calls the setuid helper (executor/executor_main.cc) for what is not a container.
//
// Threads: thread-safe. Calls block until the helper has ended.
// Fails:   in the helper's words when it refuses.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/concurrent/mutex.h"

namespace tusk::yarnlite {

class ContainerExecutor {
 public:
  explicit ContainerExecutor(std::string path) : path_(std::move(path)) {}

  // Returns the first line of the output.
  StatusOr<std::string> Run(std::vector<std::string> arguments) const;

  // The Unix id of a cluster user. It never changes, so the helper is asked once.
  StatusOr<uid_t> IdOf(const std::string& user) EXCLUDES(mu_);

 private:
  const std::string path_;

  Mutex mu_;
  std::map<std::string, uid_t> ids_ GUARDED_BY(mu_);  // no larger than the reserved range
};

}  // namespace tusk::yarnlite
