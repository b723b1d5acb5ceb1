#include "datanode/transfer/xceiver_server.h"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <vector>

#include "common/base/log.h"
#include "common/concurrent/start_thread.h"
#include "common/net/own_host.h"
#include "common/net/owner_only.h"
#include "datanode/transfer/xceiver.h"

namespace tusk::datanode {
namespace {

constexpr Duration kMaxEpollWait = std::chrono::seconds(1);
constexpr int kMaxUnauthenticated = 512;
constexpr int kLingerMillis = 20;
constexpr int kStreamsPerLingering = 64;  // so that waiting threads hardly count towards the limit

Status AddToEpoll(int epoll, int fd, uint32_t events) {
  epoll_event event{};
  event.events = events;
  event.data.fd = fd;
  if (::epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event) != 0) return ErrnoError("epoll_ctl", errno);
  return Status::Ok();
}

}  // namespace

StatusOr<std::unique_ptr<XceiverServer>> XceiverServer::Listen(const Options& options,
                                                               TransferContext* context) {
  ASSIGN_OR_RETURN(std::vector<Listener> tcp, ListenOnEach(options.address));
  std::unique_ptr<XceiverServer> server(new XceiverServer(context, std::move(tcp)));
  server->epoll_.Reset(::epoll_create1(EPOLL_CLOEXEC));
  server->wake_.Reset(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!server->epoll_.valid() || !server->wake_.valid()) return ErrnoError("epoll", errno);
  for (const Listener& listener : server->tcp_) {
    RETURN_IF_ERROR(AddToEpoll(server->epoll_.get(), listener.fd(), EPOLLIN));
  }
  RETURN_IF_ERROR(AddToEpoll(server->epoll_.get(), server->wake_.get(), EPOLLIN));
  if (!options.unix_path.empty()) RETURN_IF_ERROR(server->ListenUnix(options.unix_path));
  return server;
}

XceiverServer::XceiverServer(TransferContext* context, std::vector<Listener> tcp)
    : context_(context),
      tcp_(std::move(tcp)),
      pool_("block-stream", INT_MAX),
      max_streams_(context->options.max_streams) {}

XceiverServer::~XceiverServer() {
  Stop();
}

Status XceiverServer::ListenUnix(const std::string& path) {
  ASSIGN_OR_RETURN(Listener listener, Listener::ListenUnix(path));
  unix_ = std::make_unique<Listener>(std::move(listener));
  return AddToEpoll(epoll_.get(), unix_->fd(), EPOLLIN);
}

void XceiverServer::Serve() {
  waiter_ = StartThread("xceiver-wait", [this] { WaitLoop(); });
}

void XceiverServer::Stop(bool restarts) {
  std::vector<ConnectionPtr> streaming;
  {
    MutexLock lock(mu_);
    if (stopped_) return;
    stopped_ = true;
    waiting_.clear();
    deadlines_.clear();
    for (const auto& [key, connection] : streaming_) streaming.push_back(connection);
  }
  Wake();
  if (waiter_.joinable()) waiter_.join();
  if (restarts) context_->restart.Announce();
  for (const ConnectionPtr& connection : streaming) connection->Shutdown();
  streaming.clear();
  pool_.Stop();
}

void XceiverServer::Wake() {
  const uint64_t one = 1;
  if (::write(wake_.get(), &one, sizeof one) < 0) return;  // full: it is awake
}

void XceiverServer::WaitLoop() {
  std::array<epoll_event, 64> events;
  pause_ = std::make_unique<ListenerPause>(epoll_.get());
  Duration wait = kMaxEpollWait;
  for (;;) {
    const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()),
                                   static_cast<int>(ToMillis(wait)) + 1);
    {
      MutexLock lock(mu_);
      if (stopped_) return;
    }
    for (int i = 0; i < count; ++i) {
      const int fd = events[static_cast<size_t>(i)].data.fd;
      if (fd == wake_.get()) {
        uint64_t drained = 0;
        if (::read(wake_.get(), &drained, sizeof drained) < 0) continue;
      } else if (const auto listener = std::ranges::find(tcp_, fd, &Listener::fd);
                 listener != tcp_.end()) {
        AcceptFrom(&*listener, false);
      } else if (unix_ != nullptr && fd == unix_->fd()) {
        AcceptFrom(unix_.get(), true);
      } else if (ConnectionPtr connection = TakeWaiting(fd); connection != nullptr) {
        StartStream(std::move(connection));
      }
    }
    wait = std::min(Expire(), pause_->EndWhenOver(context_->clock->Now()));
  }
}

void XceiverServer::AcceptFrom(Listener* listener, bool local) {
  for (int i = 0; i < 64; ++i) {
    StatusOr<Socket> socket = listener->Accept(Deadline::After(Duration(0)));
    if (!socket.ok()) {
      if (socket.status().code() != Code::kDeadlineExceeded &&
          pause_->Begin(listener->fd(), context_->clock->Now())) {
        LOG_WARN("accept failed error={}", socket.status());
      }
      return;
    }
    if (!CheckPeer(socket->fd()).ok()) continue;  // The NameNode has told such a client why.
    const TransferOptions& options = context_->options;
    auto connection = std::make_shared<PeerConnection>(
        std::move(socket).value(), local, options.socket_timeout, options.write_timeout);
    Duration limit = options.socket_timeout;
    if (context_->tokens != nullptr) {
      limit = options.token_wait;
      connection->AwaitToken(Deadline::After(limit));
      unauthenticated_.Add(connection, std::clamp(max_streams_ / 2, 1, kMaxUnauthenticated));
    }
    Wait(std::move(connection), limit);
  }
}

void XceiverServer::Wait(ConnectionPtr connection, Duration limit) {
  const int fd = connection->socket().fd();
  MutexLock lock(mu_);
  if (stopped_) return;
  if (!AddToEpoll(epoll_.get(), fd, EPOLLIN | EPOLLRDHUP).ok()) return;
  const TimePoint until = context_->clock->Now() + limit;
  waiting_[fd] = {std::move(connection), until};
  deadlines_.insert({until, fd});
  if (limit < kMaxEpollWait) Wake();  // the waiter may be asleep for longer
}

XceiverServer::ConnectionPtr XceiverServer::TakeWaiting(int fd) {
  MutexLock lock(mu_);
  const auto it = waiting_.find(fd);
  if (it == waiting_.end()) return nullptr;
  ConnectionPtr connection = std::move(it->second.connection);
  deadlines_.erase({it->second.until, fd});
  waiting_.erase(it);
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, fd, nullptr);
  return connection;
}

void XceiverServer::StartStream(ConnectionPtr connection) {
  {
    MutexLock lock(mu_);
    if (stopped_) return;
    streaming_[connection.get()] = connection;
  }
  // Only this thread starts streams, so none slips in between the look and the start.
  const int limit = max_streams_;
  const Status started =
      pool_.busy() < limit
          ? pool_.Run([this, connection] { Stream(connection); })
          : ResourceExhaustedError("all " + std::to_string(limit) + " threads are taken");
  if (started.ok()) return;
  LOG_WARN("connection closed peer={} error={} (dfs.datanode.max.transfer.threads is {})",
           connection->peer(), started, limit);
  MutexLock lock(mu_);
  streaming_.erase(connection.get());
}

void XceiverServer::Stream(const ConnectionPtr& connection) {
  Xceiver xceiver(context_, connection);
  bool again = false;
  do {
    context_->active_streams.fetch_add(1);
    again = xceiver.ServeOne();
    context_->active_streams.fetch_sub(1);
  } while (again && (connection->in()->buffered() > 0 || Linger(connection.get())));
  {
    MutexLock lock(mu_);
    streaming_.erase(connection.get());
  }
  if (again) Wait(connection, context_->options.keep_alive);
}

// The way back through epoll wakes two threads instead of one.
bool XceiverServer::Linger(PeerConnection* connection) {
  pollfd fd{connection->socket().fd(), POLLIN, 0};
  const bool allowed = lingering_.fetch_add(1) < max_streams_ / kStreamsPerLingering;
  const bool ready = allowed && ::poll(&fd, 1, kLingerMillis) > 0;
  lingering_.fetch_sub(1);
  return ready;
}

Duration XceiverServer::Expire() {
  Duration next = kMaxEpollWait;
  std::vector<ConnectionPtr> expired;
  const TimePoint now = context_->clock->Now();
  MutexLock lock(mu_);
  while (!deadlines_.empty()) {
    const auto [until, fd] = *deadlines_.begin();
    if (until > now) {
      next = std::min(next, until - now);
      break;
    }
    ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, fd, nullptr);
    expired.push_back(std::move(waiting_[fd].connection));
    waiting_.erase(fd);
    deadlines_.erase(deadlines_.begin());
  }
  lock.Unlock();
  expired.clear();  // closes
  return next;
}

}  // namespace tusk::datanode
