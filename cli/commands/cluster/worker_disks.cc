#include "cli/commands/cluster/worker_disks.h"

#include "common/config/disk_keys.h"

namespace tusk::cli {

StatusOr<std::optional<DiskSpeed>> DiskSpeedOf(const ClusterOptions& options) {
  for (const auto& [key, value] : options.overrides) {
    if (key == keys::kDisk.name) return DiskSpeed::Parse(value);
  }
  return std::optional<DiskSpeed>();
}

Status PrepareWorkerDisks(const ClusterOptions& options, int first) {
  ASSIGN_OR_RETURN(const auto speed, DiskSpeedOf(options));
  ASSIGN_OR_RETURN(const Configuration site, Configuration::Load(ClusterPaths(options.dir).conf));
  for (int worker = first; worker < options.workers; ++worker) {
    const std::string socket = WorkerSocket(site, WorkerAddress(worker));
    if (!socket.empty()) SlowDisk::Remove(socket);
    if (!speed.has_value()) continue;
    if (socket.empty())
      return InvalidArgumentError("--disk needs _HOST in tusk.domain.socket.path");
    RETURN_IF_ERROR(SlowDisk::Create(socket, *speed).status());
  }
  return Status::Ok();
}

}  // namespace tusk::cli
