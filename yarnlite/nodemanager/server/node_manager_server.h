// A whole NodeManager: the core, its edges, their threads and ports.
//
// Owns:    everything.
// Life:    Start, then Stop or StopForRestart. The destructor alone leaves containers running.
// Fails:   Start with the one port, directory or setting that does not work. Without a
//          ResourceManager it starts all the same and dials until there is one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/config/configuration.h"
#include "common/net/host_port.h"
#include "yarnlite/nodemanager/node_manager.h"

namespace tusk::yarnlite {

struct NodeManagerServerOptions {
  HostPort address;  // ContainerManagementProtocol; port 0: any free one, as below
  HostPort web_address;
  HostPort file_service_address;
  std::vector<std::string> resource_managers;  // "host:port" of their ports for NodeManagers
  std::string cluster_secret_file;
  std::string launcher;                                    // the path of tusk-container-launcher
  std::vector<std::string> trial_command = {"/bin/true"};  // shows that the launcher works
  int64_t cache_target_bytes = int64_t{10} << 30;
  Duration log_retain = std::chrono::hours(72);
  Configuration conf;  // for the DFS client
  NodeManagerOptions core;

  static StatusOr<NodeManagerServerOptions> FromConfiguration(const Configuration& conf);
};

class NodeManagerServer {
 public:
  static StatusOr<std::unique_ptr<NodeManagerServer>> Start(
      const NodeManagerServerOptions& options);
  ~NodeManagerServer();

  // Ends all containers, and tells the ResourceManager that the node is gone.
  void Stop();
  // Leaves containers and map outputs to the next NodeManager. The process should then exit without
  // the destructor, which would wait for downloads. Does nothing and returns false if there are none.
  bool StopForRestart();

  // Ends the containers that a stopped or dead NodeManager has left. Fails while one runs.
  static Status EndContainers(const Configuration& conf);

  const NodeId& id() const;
  bool connected() const;

 private:
  struct Parts;
  explicit NodeManagerServer(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace tusk::yarnlite
