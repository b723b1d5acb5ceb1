// A daemon's side of `dfsadmin -reconfig`: it reads the configuration again, and applies those keys
// that can change while the daemon runs. The log names the other keys that have changed.
//
// Threads: thread-safe. Start reads files, and returns when the task has ended.
// Fails:   a wrong value changes nothing, and stands in the status with its error.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.h"
#include "common/concurrent/mutex.h"
#include "common/config/configuration.h"

namespace tusk {

namespace proto::hdfs {
class GetReconfigurationStatusResponseProto;
class ListReconfigurablePropertiesResponseProto;
}  // namespace proto::hdfs

class Reconfigurer {
 public:
  using Reload = std::function<StatusOr<Configuration>()>;
  struct Setting {
    std::string_view key;
    // Makes the key's value in that configuration the one in force.
    std::function<Status(const Configuration&)> apply;
  };

  // `running` is what the daemon was started with.
  Reconfigurer(const Configuration& running, Reload reload, std::vector<Setting> settings,
               const Clock* clock);

  Status Start() EXCLUDES(mu_);
  void PutStatus(proto::hdfs::GetReconfigurationStatusResponseProto* out) const EXCLUDES(mu_);
  void PutKeys(proto::hdfs::ListReconfigurablePropertiesResponseProto* out) const;

 private:
  using Outcome = proto::hdfs::GetReconfigurationStatusResponseProto;

  void ApplyChanges(const Configuration& conf, Outcome* outcome);

  // Constant after construction.
  const Reload reload_;
  const std::vector<Setting> settings_;
  const Clock* const clock_;

  std::atomic<bool> busy_{false};
  std::map<std::string, std::string> in_force_;  // It belongs to whoever has set `busy_`.
  mutable Mutex mu_;
  std::shared_ptr<const Outcome> last_ GUARDED_BY(mu_);  // null: there has been no task
};

}  // namespace tusk
