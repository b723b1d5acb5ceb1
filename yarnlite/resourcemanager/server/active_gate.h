// Lets calls and pages through only while this ResourceManager is active.
//
// A standby holds a call until it is active itself, or knows that the other one is: Java's clients
// change their address once without a pause, and wait before each further change. Pages are
// redirected to the active one.
//
// Owns:    the held calls, and the connections to the other ResourceManagers. Borrows the rest.
// Threads: thread-safe.
// Life:    outlives the servers that it guards.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/http/http_server.h"
#include "common/rpc/client.h"
#include "common/rpc/rpc_call.h"
#include "journal/log/standby_calls.h"
#include "yarnlite/resourcemanager/role.h"

namespace tusk::yarnlite {

struct PeerResourceManager {
  HostPort admin;
  HostPort web;
};

// For a protocol whose answers tell nothing of what is logged, and so need not wait for the log.
RpcProtocol AnsweredByStandby(RpcProtocol protocol);

class ActiveGate {
 public:
  // Calls that were held run on `executor`. The peers are called as `identity`.
  ActiveGate(std::vector<PeerResourceManager> peers, RpcIdentity identity, ResourceManager* core,
             const ResourceManagerRole* role, Timer* timer, Executor* executor);
  ~ActiveGate();

  // The server's reply gate has to be ResourceManager::WhenDurable.
  RpcProtocol Guard(RpcProtocol protocol);
  // Guards all routes added so far, but those about this very process. Answers wait for the log.
  void Guard(HttpServer* server);

  void RoleChanged() { calls_.Look(); }
  // Blocks until ResourceManager::WhenDurable has answered, for `limit` at most.
  Status AwaitDurable(Duration limit);

 private:
  using Found = std::function<void(const PeerResourceManager*)>;

  // Asks the peers from number `first` on, and answers nullptr if none of them is active.
  void FindActive(size_t first, const Found& found);
  Status Refusal() const;
  HttpResponse Answer(HttpRequest& request, const HttpHandler& handler);

  const std::vector<PeerResourceManager> peers_;
  const RpcIdentity identity_;
  ResourceManager* const core_;
  const ResourceManagerRole* const role_;
  Executor* const executor_;
  const std::unique_ptr<RpcClient> client_;  // null without peers
  journal::StandbyCalls calls_;
};

}  // namespace tusk::yarnlite
