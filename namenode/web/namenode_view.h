// What the NameNode's pages and metrics look at. Borrowed; all of it outlives the HTTP server.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/clock.h"
#include "common/protocol/datanode_protocol.h"

namespace tusk {
class RpcServer;
class ServerSecurity;
}  // namespace tusk

namespace tusk::namenode {

class BlockManager;
class CallEntry;
class DatanodeManager;
class HaRole;
class HealthMonitor;
class Namesystem;

struct NamenodeView {
  const Clock* clock = nullptr;
  Namesystem* namesystem = nullptr;
  BlockManager* blocks = nullptr;
  DatanodeManager* datanodes = nullptr;
  const RpcServer* rpc = nullptr;
  CallEntry* calls = nullptr;
  ServerSecurity* security = nullptr;     // null without secure mode
  const HaRole* role = nullptr;           // null: there is no other NameNode
  const HealthMonitor* health = nullptr;  // null: there are no JournalNodes and no other NameNode
  NamespaceInfo namespace_info;
  std::vector<std::string> name_dirs;
  std::function<std::vector<std::string>()> active_name_dirs;  // those that have not failed
  std::string rpc_address;                                     // "host:port" as clients know it
  int64_t started_ms = 0;
  int64_t load_ms = 0;  // image and edits

  bool IsActive() const;
  // Whether the NameNode has its log for itself, so that its role never changes.
  bool IsAlone() const;
  std::vector<std::string> FailedNameDirs() const;
  // As Hadoop's tools print it.
  const char* State() const { return IsActive() ? "active" : "standby"; }
};

}  // namespace tusk::namenode
