// ApplicationClientProtocol (port 8032): submitters and the yarn command.
//
// getApplicationReport of a TUSK application is held for a moment when the same connection already
// has that very report (docs/design/scheduler.md, "Calls without polling").
//
// Threads: thread-safe. Life: outlives the RpcServer it is added to.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "common/concurrent/mutex.h"
#include "common/rpc/rpc_call.h"
#include "yarnlite/resourcemanager/resource_manager.h"
#include "yarnlite/resourcemanager/rpc/job_tokens.h"

namespace tusk::yarnlite {

// Which version of a report each connection has. Bounded: the oldest entry goes, and that
// connection's next question is answered at once.
class SeenReports {
 public:
  static constexpr size_t kMaxEntries = 10'000;

  std::optional<uint64_t> Find(uint64_t connection, const ApplicationId& id) const EXCLUDES(mu_);
  void Put(uint64_t connection, const ApplicationId& id, uint64_t version) EXCLUDES(mu_);

 private:
  using Key = std::pair<uint64_t, ApplicationId>;
  mutable Mutex mu_;
  std::map<Key, uint64_t> versions_ GUARDED_BY(mu_);
  std::deque<Key> order_ GUARDED_BY(mu_);
};

inline constexpr const char* kApplicationClientAcl = "security.applicationclient.protocol.acl";

// Both outlive the server. `job_tokens` is null without secure mode.
RpcProtocol MakeApplicationClientProtocol(ResourceManager* core, JobTokens* job_tokens);

}  // namespace tusk::yarnlite
