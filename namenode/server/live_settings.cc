#include "namenode/server/live_settings.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/config/block_keys.h"
#include "common/config/core_keys.h"
#include "common/config/namenode_keys.h"
#include "namenode/server/nameservice.h"

namespace tusk::namenode {
namespace {

Reconfigurer::Setting CopyLimitSetting(const IntKey& key, int32_t BlockManagerOptions::* limit,
                                       BlockManager* blocks) {
  return {key.name, [key, limit, blocks](const Configuration& conf) -> Status {
            ASSIGN_OR_RETURN(const int64_t value, conf.Get(key));
            blocks->SetCopyLimit(limit, static_cast<int32_t>(std::min<int64_t>(value, INT32_MAX)));
            return Status::Ok();
          }};
}

}  // namespace

std::unique_ptr<Reconfigurer> MakeReconfigurer(const Configuration& running,
                                               Reconfigurer::Reload reload,
                                               Namesystem* namesystem) {
  const auto own_view = [running, reload = std::move(reload)]() -> StatusOr<Configuration> {
    if (reload == nullptr) return running;
    ASSIGN_OR_RETURN(Configuration conf, reload());
    RETURN_IF_ERROR(FindNameservice(&conf).status());
    return conf;
  };
  const auto protect = [namesystem](const Configuration& conf) -> Status {
    ASSIGN_OR_RETURN(const auto paths, conf.Get(keys::kProtectedDirectories));
    ASSIGN_OR_RETURN(const bool below, conf.Get(keys::kProtectSubdirectories));
    namesystem->SetProtectedDirectories({paths, below});
    return Status::Ok();
  };
  using Options = BlockManagerOptions;
  BlockManager* const blocks = &namesystem->blocks();
  std::vector<Reconfigurer::Setting> settings = {
      CopyLimitSetting(keys::kReplicationMaxStreams, &Options::max_streams_per_node, blocks),
      CopyLimitSetting(keys::kReplicationMaxStreamsHard, &Options::max_streams_hard_limit, blocks),
      CopyLimitSetting(keys::kReplicationWorkMultiplier, &Options::work_multiplier_per_node,
                       blocks),
      {keys::kProtectSubdirectories.name, protect},
      {keys::kProtectedDirectories.name, protect}};
  return std::make_unique<Reconfigurer>(running, own_view, std::move(settings),
                                        &namesystem->clock());
}

}  // namespace tusk::namenode
