// The ResourceManager's end of the NodeManagers' streams (port 8031).
//
// Owns:    the open streams, by session. Borrows the core, which must be attached before a stream
//          comes.
// Threads: thread-safe. A stream's words are taken in order, on the gRPC server's executor. Where a
//          script has to be asked for a node's rack, `look_ups` waits for it, and so do the node's
//          first words; nobody else does.
// Life:    the GrpcServer that calls Accept is stopped before Stop.
// Fails:   a stream whose words cannot be read, or which does not take ours, is ended: its
//          NodeManager registers again, and that tells both sides what they missed.
// Bounds:  what a stream's queue does not take waits here, up to 256 MB a node, and follows when
//          the NodeManager speaks.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/grpc/server.h"
#include "common/net/rack_lookup.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {

class NodeLinkService final : public NodeLink {
 public:
  NodeLinkService(RackLookup* racks, Executor* look_ups) : racks_(racks), look_ups_(look_ups) {}

  void Attach(ResourceManager* core) { core_ = core; }
  void AddTo(GrpcServices* services);
  // After the GrpcServer has stopped, before the core goes: waits for a script that was asked for a
  // rack.
  void Stop() { guard_.Stop(); }

  // Ends streams, so that their nodes register again. A standby leaves a registration unanswered
  // until then, and so the nodes hear of a failover at once. A new standby ends all streams. A new
  // active one ends only the unanswered ones: its core has taken nodes since its term began.
  void RoleChanged(bool active) EXCLUDES(mu_);

  void Send(NodeSession session, NodeCommand command) override EXCLUDES(mu_);

 private:
  struct Session;
  using SessionPtr = std::shared_ptr<Session>;
  struct Outgoing {
    GrpcStreamPtr stream;
    std::deque<std::string> waiting;
    size_t waiting_bytes = 0;
    bool unanswered = false;    // The core was a standby when the node registered.
    bool role_changed = false;  // since the registration arrived
  };

  StreamHandler Accept(const GrpcCaller& caller) EXCLUDES(mu_);
  void Heard(const SessionPtr& session, const GrpcStreamPtr& stream, const std::string& bytes)
      EXCLUDES(mu_);
  void TakeRegistration(const SessionPtr& session, const GrpcStreamPtr& stream,
                        const NodeRegistration& registration) EXCLUDES(mu_);
  // Enters the node, and then takes what it has said meanwhile.
  void Register(Session* session, const GrpcStreamPtr& stream, const NodeRegistration& registration,
                const std::string& rack) EXCLUDES(mu_);
  // Leaves the stream to the next change of role, or ends it if it has just missed one.
  void LeaveUnanswered(NodeSession session) EXCLUDES(mu_);
  void Take(const Session& session, const GrpcStreamPtr& stream, const NodeMessage& message)
      EXCLUDES(mu_);
  void Closed(Session* session) EXCLUDES(mu_);
  // Queues the message behind what waits, and gives the stream what it takes.
  void Put(NodeSession session, std::string message) EXCLUDES(mu_);
  void PumpLocked(Outgoing* to) REQUIRES(mu_);

  RackLookup* const racks_;
  Executor* const look_ups_;
  ResourceManager* core_ = nullptr;

  Mutex mu_;
  NodeSession last_session_ GUARDED_BY(mu_) = 0;
  std::map<NodeSession, Outgoing> streams_ GUARDED_BY(mu_);  // those that have registered

  WorkGuard guard_;
};

}  // namespace tusk::yarnlite
