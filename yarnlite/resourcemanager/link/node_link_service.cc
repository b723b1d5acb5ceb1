#include "yarnlite/resourcemanager/link/node_link_service.h"

#include <utility>
#include <vector>

#include "common/base/log.h"
#include "yarnlite/wire/node_link_codec.h"

namespace tusk::yarnlite {
namespace {

constexpr size_t kMaxWaiting = size_t{256} << 20;
constexpr size_t kMaxEarly = 10'000;

void AskToRegisterAgain(GrpcStream* stream) {
  stream->Close(UnavailableError("the ResourceManager has changed its role, register again"));
}

}  // namespace

struct NodeLinkService::Session {
  // Constant after Accept.
  NodeSession id = 0;
  std::string peer;

  PieceJoiner pieces;  // touched in the stream's own order only

  enum class State : uint8_t { kNew, kRegisters, kRegistered };
  mutable Mutex mu;
  State state GUARDED_BY(mu) = State::kNew;
  bool closed GUARDED_BY(mu) = false;
  bool leaving GUARDED_BY(mu) = false;
  NodeId node GUARDED_BY(mu);
  std::vector<NodeMessage> early GUARDED_BY(mu);  // said before it was registered
};

void NodeLinkService::AddTo(GrpcServices* services) {
  services->AddStream(kNodeLinkMethod, [this](const GrpcCaller& caller) { return Accept(caller); });
}

StreamHandler NodeLinkService::Accept(const GrpcCaller& caller) {
  auto session = std::make_shared<Session>();
  session->peer = caller.peer;
  {
    MutexLock lock(mu_);
    session->id = ++last_session_;
  }
  StreamHandler handler;
  handler.message = [this, session](const GrpcStreamPtr& stream, const std::string& bytes) {
    Heard(session, stream, bytes);
  };
  handler.closed = [this, session](const GrpcStreamPtr&, const Status&) { Closed(session.get()); };
  return handler;
}

void NodeLinkService::Heard(const SessionPtr& session, const GrpcStreamPtr& stream,
                            const std::string& bytes) {
  const auto whole = session->pieces.Add(bytes);
  if (whole.ok() && !whole->has_value()) return;
  const auto decoded = whole.ok() ? DecodeFromNode(**whole) : StatusOr<FromNode>(whole.status());
  if (!decoded.ok()) {
    LOG_WARN("node stream ended peer={} error={}", session->peer, decoded.status());
    stream->Close(decoded.status());
    return;
  }
  if (const auto* registration = std::get_if<NodeRegistration>(&*decoded)) {
    return TakeRegistration(session, stream, *registration);
  }
  const auto* message = std::get_if<NodeMessage>(&*decoded);
  {
    MutexLock lock(session->mu);
    if (message == nullptr) session->leaving = true;
    if (message != nullptr && session->state == Session::State::kRegisters &&
        session->early.size() < kMaxEarly) {
      session->early.push_back(*message);
      return;
    }
  }
  if (message == nullptr) return stream->Close();
  Take(*session, stream, *message);
}

void NodeLinkService::TakeRegistration(const SessionPtr& session, const GrpcStreamPtr& stream,
                                       const NodeRegistration& registration) {
  {
    MutexLock lock(session->mu);
    if (session->state != Session::State::kNew) {
      return stream->Close(FailedPreconditionError("a stream has one registration"));
    }
    session->state = Session::State::kRegisters;
    session->node = registration.id;
  }
  {
    MutexLock lock(mu_);
    streams_[session->id].stream = stream;
  }
  const std::string& host = registration.id.host;
  if (const auto rack = racks_->Find(host)) {
    return Register(session.get(), stream, registration, *rack);
  }
  look_ups_->Post(guard_.Wrap([this, session, stream, registration] {
    Register(session.get(), stream, registration, racks_->RackOf(registration.id.host));
  }));
}

void NodeLinkService::Register(Session* session, const GrpcStreamPtr& stream,
                               const NodeRegistration& registration, const std::string& rack) {
  {
    MutexLock lock(session->mu);
    if (session->closed) return;
  }
  core_->RegisterNode(registration, rack, session->id,
                      [this, stream, id = session->id](StatusOr<NodeAccepted> accepted) {
                        if (accepted.status().reason() == Reason::kStandby) {
                          return LeaveUnanswered(id);
                        }
                        if (!accepted.ok()) {
                          stream->Close(accepted.status());
                          return;
                        }
                        Put(id, Encode(ToNode(*accepted)));
                      });
  for (;;) {
    std::vector<NodeMessage> early;
    bool leaving = false;
    {
      MutexLock lock(session->mu);
      early = std::exchange(session->early, {});
      leaving = session->leaving;
      if (early.empty() && !session->closed) {
        session->state = Session::State::kRegistered;
        return;
      }
    }
    if (early.empty()) return core_->NodeGone(registration.id, session->id, leaving);
    for (const NodeMessage& message : early) Take(*session, stream, message);
  }
}

void NodeLinkService::LeaveUnanswered(NodeSession session) {
  MutexLock lock(mu_);
  const auto it = streams_.find(session);
  if (it == streams_.end()) return;
  it->second.unanswered = true;
  if (!it->second.role_changed) return;
  const GrpcStreamPtr stream = it->second.stream;
  lock.Unlock();
  AskToRegisterAgain(stream.get());
}

void NodeLinkService::Take(const Session& session, const GrpcStreamPtr& stream,
                           const NodeMessage& message) {
  NodeId node;
  {
    MutexLock lock(session.mu);
    node = session.node;
  }
  if (!core_->NodeSays(node, session.id, message)) {
    stream->Close(UnavailableError("this stream does not count, register again"));
    return;
  }
  MutexLock lock(mu_);
  if (const auto it = streams_.find(session.id); it != streams_.end()) PumpLocked(&it->second);
}

void NodeLinkService::Closed(Session* session) {
  {
    MutexLock lock(mu_);
    streams_.erase(session->id);
  }
  NodeId node;
  bool leaving = false;
  {
    MutexLock lock(session->mu);
    session->closed = true;
    if (session->state != Session::State::kRegistered) return;  // Register sees it
    node = session->node;
    leaving = session->leaving;
  }
  core_->NodeGone(node, session->id, leaving);
}

void NodeLinkService::RoleChanged(bool active) {
  std::vector<GrpcStreamPtr> streams;
  {
    MutexLock lock(mu_);
    for (auto& [session, to] : streams_) {
      to.role_changed = true;
      if (to.unanswered || !active) streams.push_back(to.stream);
    }
  }
  for (const GrpcStreamPtr& stream : streams) AskToRegisterAgain(stream.get());
}

void NodeLinkService::Send(NodeSession session, NodeCommand command) {
  Put(session, Encode(ToNode(std::move(command))));
}

void NodeLinkService::Put(NodeSession session, std::string message) {
  std::vector<std::string> pieces = ToPieces(std::move(message));
  GrpcStreamPtr full;
  {
    MutexLock lock(mu_);
    const auto it = streams_.find(session);
    if (it == streams_.end()) return;
    Outgoing& to = it->second;
    for (std::string& piece : pieces) {
      to.waiting_bytes += piece.size();
      to.waiting.push_back(std::move(piece));
    }
    PumpLocked(&to);
    if (to.waiting_bytes > kMaxWaiting) full = to.stream;
  }
  if (full == nullptr) return;
  LOG_WARN("node stream ended session={} reason=it does not take what it is sent", session);
  full->Cancel();
}

void NodeLinkService::PumpLocked(Outgoing* to) {
  while (!to->waiting.empty()) {
    if (to->stream->Send(to->waiting.front()) == SendResult::kFull) return;
    to->waiting_bytes -= to->waiting.front().size();
    to->waiting.pop_front();
  }
}

}  // namespace tusk::yarnlite
