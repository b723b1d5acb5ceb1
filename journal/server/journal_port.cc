#include "journal/server/journal_port.h"

#include <poll.h>

#include <deque>
#include <utility>

#include "common/base/web_url.h"
#include "common/concurrent/start_thread.h"
#include "common/net/owner_only.h"
#include "journal/server/journal_codec.h"
#include "journal/server/line_frame.h"

namespace tusk::journal {
namespace {

constexpr size_t kMaxSilent = 256;
constexpr int kMaxLines = 256;
// NameNodes ask several times a second. The line of one that has vanished must not stay for ever.
constexpr Duration kIdleLimit = std::chrono::minutes(1);
constexpr Duration kAcceptPause = std::chrono::milliseconds(100);
constexpr Duration kStopLimit = std::chrono::milliseconds(200);

using Way = JournalHost::Way;
using Serve = std::function<void(const std::string& request, const GrpcReply& reply)>;

Deadline AtOnce() {
  return Deadline::After(Duration(0));
}

GrpcServices ServicesOf(JournalHost* host) {
  GrpcServices services;
  const auto add = [&](const char* method, const Serve& serve) {
    services.AddCall(method, [serve](const GrpcCaller&, const std::string& bytes,
                                     const GrpcReply& reply) { serve(bytes, reply); });
  };
  add(kJournalCallMethod, std::bind_front(&JournalHost::Call, host, Way::kGrpc));
  add(kJournalReadMethod, std::bind_front(&JournalHost::Read, host, Way::kGrpc));
  return services;
}

}  // namespace

StatusOr<std::unique_ptr<JournalPort>> JournalPort::Start(const HostPort& where, JournalHost* host,
                                                          const ClusterSecret& secret,
                                                          const Clock* clock, Executor* executor) {
  ASSIGN_OR_RETURN(std::vector<Listener> listeners, GrpcServer::Listen(where));
  std::unique_ptr<JournalPort> port(new JournalPort(std::move(listeners), host, secret, clock));
  ASSIGN_OR_RETURN(port->grpc_,
                   GrpcServer::StartWithoutPort(ServicesOf(host), secret, clock, executor));
  port->acceptor_ = StartThread("jn-accept", [self = port.get()] { self->AcceptAll(); });
  return port;
}

JournalPort::JournalPort(std::vector<Listener> listeners, JournalHost* host,
                         const ClusterSecret& secret, const Clock* clock)
    : listeners_(std::move(listeners)),
      host_(host),
      verifier_(secret, clock),
      line_threads_("jn-line", kMaxLines) {}

void JournalPort::Stop() {
  if (!acceptor_.joinable()) return;
  for (Listener& listener : listeners_) listener.Close();
  acceptor_.join();
  {
    MutexLock lock(mu_);
    for (const auto& line : lines_) line->Shutdown();
  }
  line_threads_.Stop();
  grpc_->Stop(kStopLimit);
}

// Runs until the listeners are closed.
void JournalPort::AcceptAll() {
  std::deque<Socket> silent;  // oldest first
  for (;;) {
    std::vector<pollfd> watched;
    for (const Socket& socket : silent) watched.push_back({socket.fd(), POLLIN, 0});
    for (const Listener& listener : listeners_) watched.push_back({listener.fd(), POLLIN, 0});
    if (::poll(watched.data(), watched.size(), -1) < 0) continue;
    for (size_t i = 0; i < silent.size(); ++i) {
      if (watched[i].revents != 0) Sort(std::move(silent[i]));
    }
    std::erase_if(silent, [](const Socket& socket) { return !socket.valid(); });
    for (Listener& listener : listeners_) {
      StatusOr<Socket> socket = listener.Accept(AtOnce());
      const Code code = socket.status().code();
      if (code == Code::kCancelled) return;
      if (socket.ok() && CheckPeer(socket->fd()).ok()) silent.push_back(std::move(socket).value());
      // Out of descriptors, the listener stays readable. A silent connection makes room, or time does.
      const bool failed = !socket.ok() && code != Code::kDeadlineExceeded;
      if (failed && silent.empty()) std::this_thread::sleep_for(kAcceptPause);
      if (silent.size() > (failed ? 0 : kMaxSilent)) silent.pop_front();
    }
  }
}

void JournalPort::Sort(Socket socket) {
  char first = 0;
  if (socket.Peek(&first, 1, AtOnce()).value_or(0) == 0) return;
  first == 0 && !EncryptsTraffic() ? Welcome(std::move(socket)) : grpc_->Adopt(socket.Release());
}

// A hello is one small packet, so it is there whole or not worth waiting for.
void JournalPort::Welcome(Socket socket) {
  const StatusOr<LineFrame> hello = ReceiveLineFrame(&socket, AtOnce());
  if (!hello.ok() || hello->tag != LineTag::kHello ||
      !verifier_.Verify(kLineMethod, hello->body).ok())
    return;
  const auto line = std::make_shared<Socket>(std::move(socket));
  {
    MutexLock lock(mu_);
    lines_.insert(line);
  }
  if (line_threads_.Run([this, line] { ServeLine(line); }).ok()) return;
  MutexLock lock(mu_);
  lines_.erase(line);
}

void JournalPort::ServeLine(const std::shared_ptr<Socket>& socket) {
  const GrpcReply reply = [socket](const StatusOr<std::string>& answer) {
    SendLineAnswer(socket.get(), answer);
  };
  PrepareLine(*socket);
  reply(std::string());
  for (;;) {
    const StatusOr<LineFrame> request = ReceiveLineFrame(socket.get(), Deadline::After(kIdleLimit));
    if (request.ok() && request->tag == LineTag::kCall) {
      host_->Call(Way::kLine, request->body, reply);
    } else if (request.ok() && request->tag == LineTag::kRead) {
      host_->Read(Way::kLine, request->body, reply);
    } else {
      break;
    }
  }
  socket->Shutdown();
  MutexLock lock(mu_);
  lines_.erase(socket);
}

}  // namespace tusk::journal
