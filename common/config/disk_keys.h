// The key of core-site.xml that makes disks slow for a lesson (common/io/slow_disk.h).
#pragma once

#include <string>

#include "common/config/configuration.h"

namespace tusk {
namespace keys {

inline constexpr StringKey kDisk{
    .name = "tusk.disk",
    .fallback = "real",
    .doc =
        "Makes spills, cached partitions and replicas slow, for teaching: hdd, or a rate and a "
        "seek time such as 150MB/s,8ms. Set for one job, it slows that job's runners alone."};

inline constexpr KeyRef kDiskKeys[] = {&kDisk};

}  // namespace keys

// Returns the path of the DataNode's socket on the worker `host`, beside which the worker's slow
// disk is looked for. It is empty unless sockets are named by worker, as in `tusk cluster start`.
inline std::string WorkerSocket(const Configuration& configuration, const std::string& host) {
  constexpr std::string_view kHost = "_HOST";
  const auto configured = configuration.GetRaw("tusk.domain.socket.path");
  std::string path = configured.ok() ? configured->value_or("") : "";
  const size_t at = path.find(kHost);
  return at == std::string::npos ? "" : path.replace(at, kHost.size(), host);
}

}  // namespace tusk
