#include "common/http/http_server.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <set>
#include <system_error>
#include <thread>
#include <unordered_map>
#include <vector>

#include "common/base/log.h"
#include "common/concurrent/start_thread.h"
#include "common/concurrent/thread_pool.h"
#include "common/http/host_check.h"
#include "common/http/http_connection.h"
#include "common/http/router.h"
#include "common/metrics/jmx_json.h"
#include "common/metrics/prom_text.h"
#include "common/net/listener_pause.h"
#include "common/net/own_host.h"

namespace tusk {
namespace {

constexpr Duration kMaxBetweenSweeps = std::chrono::seconds(1);

HttpResponse BadBodyAnswer(const Status& error) {
  return HttpResponse::Text(error.code() == Code::kResourceExhausted ? 413 : 400,
                            error.message() + "\n");
}

// Collects a body without holding a thread, and then runs the handler. It is for routes whose
// signature covers the body, where a stranger could otherwise stall all threads.
class SignedBodyReceiver final : public HttpBodyReceiver {
 public:
  SignedBodyReceiver(HttpRequest request, const HttpHandler* handler,
                     const HttpServerOptions& options)
      : request_(std::move(request)),
        handler_(handler),
        max_bytes_(options.max_body_bytes),
        deadline_(Deadline::After(options.idle_timeout)) {}

  Status Take(std::string_view piece) override {
    if (deadline_.passed()) return DeadlineExceededError("the request's body comes too slowly");
    request_.body += piece;
    if (request_.body.size() <= max_bytes_) return Status::Ok();
    return ResourceExhaustedError("the request's body is larger than " +
                                  std::to_string(max_bytes_) + " bytes");
  }

  HttpResponse Finish(const Status& outcome) override {
    return outcome.ok() ? (*handler_)(request_) : BadBodyAnswer(outcome);
  }

 private:
  HttpRequest request_;
  const HttpHandler* const handler_;
  const size_t max_bytes_;
  const Deadline deadline_;
};

}  // namespace

class HttpServer::Impl {
 public:
  explicit Impl(const HttpServerOptions& options) : options_(options) {}
  ~Impl() { Stop(); }

  void Route(std::string method, std::string_view pattern, Access access, HttpHandler handler,
             HttpBody body, bool relays) {
    std::string name = method + " " + std::string(pattern);
    const int index = router_.Add(std::move(method), pattern);
    CHECK_EQ(index, static_cast<int>(handlers_.size()));
    handlers_.push_back({std::move(handler), body, relays, access, std::move(name)});
  }

  void WrapHandlers(const Wrapper& around) {
    for (Handler& route : handlers_) {
      route.handle = [around, inner = std::move(route.handle)](HttpRequest& request) {
        return around(request, inner);
      };
    }
  }

  void SetAuthenticator(Authenticator authenticator) { authenticator_ = std::move(authenticator); }
  Status Start();
  void Stop() EXCLUDES(mu_);
  int port() const { return port_; }

 private:
  using ConnectionPtr = std::unique_ptr<HttpConnection>;
  using Next = HttpConnection::Next;
  struct Handler {
    HttpHandler handle;
    HttpBody body;
    bool relays;
    Access access;
    std::string name;
  };

  void Run();
  void AcceptAll(Listener* listener);
  void TakeReturned() EXCLUDES(mu_);
  // The connection waits for its client; or its request is whole and goes to the pool.
  void Wait(ConnectionPtr connection, Next next);
  void Ready(int fd);
  void CloseIdle(TimePoint now);
  void Serve(ConnectionPtr connection) EXCLUDES(mu_);
  Router::Match Find(const HttpRequest& request) const;
  // Returns null when the system has no threads to give.
  ThreadPool* RelayPool() EXCLUDES(mu_);
  void Activate(HttpConnection* connection) EXCLUDES(mu_);
  void Answer(ConnectionPtr connection, StatusOr<HttpRequest> request, Executor* executor)
      EXCLUDES(mu_);
  // Closes the connection, or hands it back to the I/O thread.
  void Release(ConnectionPtr connection, Next next) EXCLUDES(mu_);
  HttpResponse Handle(HttpConnection& connection, HttpRequest& request);
  void Wake() {
    const uint64_t one = 1;
    IgnoreError(::write(wake_.get(), &one, sizeof one) < 0 ? UnknownError("wake") : Status::Ok(),
                "a full eventfd wakes as well");
  }

  const HttpServerOptions options_;
  Router router_;
  std::vector<Handler> handlers_;
  Authenticator authenticator_;

  // Since Start.
  int port_ = 0;
  std::vector<Listener> listeners_;  // one for each address of `bind`
  Fd epoll_;
  Fd wake_;
  std::unique_ptr<ThreadPool> pool_;
  std::thread thread_;

  // Of the I/O thread.
  std::unordered_map<int, ConnectionPtr> idle_;
  TimePoint next_sweep_{};
  std::unique_ptr<ListenerPause> pause_;

  std::atomic<int> connections_{0};
  std::atomic<bool> stopping_{false};
  Mutex mu_;
  std::set<HttpConnection*> active_ GUARDED_BY(mu_);
  std::vector<std::pair<ConnectionPtr, Next>> returned_ GUARDED_BY(mu_);
  std::unique_ptr<ThreadPool> relay_pool_ GUARDED_BY(mu_);
};

Status HttpServer::Impl::Start() {
  ASSIGN_OR_RETURN(listeners_, ListenOnEach(options_.bind));
  port_ = listeners_.front().port();
  for (const Handler& route : handlers_) {
    LOG_DEBUG("access rule port={} http {} {}", port_, route.name, AccessName(route.access));
  }
  epoll_.Reset(::epoll_create1(EPOLL_CLOEXEC));
  wake_.Reset(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!epoll_.valid() || !wake_.valid()) return ErrnoError("http server", errno);
  std::vector<int> watched{wake_.get()};
  for (const Listener& listener : listeners_) watched.push_back(listener.fd());
  for (const int fd : watched) {
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.fd = fd;
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0) {
      return ErrnoError("epoll_ctl", errno);
    }
  }
  pool_ = std::make_unique<ThreadPool>("http", options_.threads);
  ASSIGN_OR_RETURN(thread_, TryStartThread("http-io", [this] { Run(); }));
  return Status::Ok();
}

void HttpServer::Impl::Stop() {
  if (!thread_.joinable()) return;
  stopping_ = true;
  Wake();
  thread_.join();
  {
    MutexLock lock(mu_);
    for (HttpConnection* connection : active_) connection->socket().Shutdown();
  }
  pool_->Stop();
  std::unique_ptr<ThreadPool> relays;
  {
    MutexLock lock(mu_);
    relays = std::move(relay_pool_);
  }
  relays.reset();
  decltype(returned_) returned;  // They end after the lock is given up.
  MutexLock lock(mu_);
  returned.swap(returned_);
}

void HttpServer::Impl::Run() {
  const Duration between_sweeps =
      std::clamp<Duration>(options_.idle_timeout, std::chrono::milliseconds(1), kMaxBetweenSweeps);
  pause_ = std::make_unique<ListenerPause>(epoll_.get());
  Duration sleep = Duration::max();
  while (!stopping_) {
    std::array<epoll_event, 64> events;
    if (!idle_.empty()) sleep = std::min(sleep, between_sweeps);
    const int count =
        ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()),
                     sleep == Duration::max() ? -1 : static_cast<int>(ToMillis(sleep)) + 1);
    for (int i = 0; i < count && !stopping_; ++i) {
      const int fd = events[static_cast<size_t>(i)].data.fd;
      const auto listener =
          std::ranges::find_if(listeners_, [fd](const Listener& l) { return l.fd() == fd; });
      if (listener != listeners_.end()) {
        AcceptAll(&*listener);
      } else if (fd == wake_.get()) {
        uint64_t ignored;
        while (::read(wake_.get(), &ignored, sizeof ignored) > 0) {
        }
        TakeReturned();
      } else {
        Ready(fd);
      }
    }
    const TimePoint now = Clock::Real()->Now();
    if (now >= next_sweep_) {  // all of them are looked at: not at each event
      CloseIdle(now);
      next_sweep_ = now + between_sweeps;
    }
    sleep = pause_->EndWhenOver(now);
  }
  connections_ -= static_cast<int>(idle_.size());
  idle_.clear();
  listeners_.clear();
}

void HttpServer::Impl::AcceptAll(Listener* listener) {
  while (true) {
    auto socket = listener->Accept(Deadline::After(Duration(0)));
    if (!socket.ok()) {
      // Out of descriptors and the like: the connection stays in the backlog.
      if (socket.status().code() != Code::kDeadlineExceeded &&
          pause_->Begin(listener->fd(), Clock::Real()->Now())) {
        LOG_WARN("http accept failed error={}", socket.status());
      }
      return;
    }
    if (connections_.load() >= options_.max_connections) continue;  // closes it
    ++connections_;
    Wait(std::make_unique<HttpConnection>(*std::move(socket), options_), Next::kRequest);
  }
}

void HttpServer::Impl::TakeReturned() {
  decltype(returned_) returned;
  {
    MutexLock lock(mu_);
    returned.swap(returned_);
  }
  for (auto& [connection, next] : returned) Wait(std::move(connection), next);
}

void HttpServer::Impl::Wait(ConnectionPtr connection, Next next) {
  const int fd = connection->fd();
  epoll_event event{};
  event.events = next == Next::kWritable ? EPOLLOUT : EPOLLIN | EPOLLRDHUP;
  event.data.fd = fd;
  if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0) {
    --connections_;
    return;
  }
  const bool has_bytes =
      (next == Next::kRequest && connection->has_bytes()) ||
      (next != Next::kWritable && connection->socket().stream().has_buffered_input());
  idle_[fd] = std::move(connection);
  if (has_bytes) Ready(fd);
}

void HttpServer::Impl::Ready(int fd) {
  const auto it = idle_.find(fd);
  if (it == idle_.end()) return;
  const bool answering = it->second->is_answering();
  const StatusOr<bool> header = answering ? true : it->second->ReadHeader();
  if (header.ok() && !*header) return;
  ConnectionPtr connection = std::move(it->second);
  idle_.erase(it);
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, fd, nullptr);
  if (!header.ok()) {
    if (header.status().code() != Code::kUnavailable) {
      LOG_INFO("http request refused peer={} error={}", connection->socket().peer(),
               header.status());
      connection->AnswerError(header.status());
    }
    --connections_;
    return;
  }
  // std::function needs something that can be copied.
  auto shared = std::make_shared<ConnectionPtr>(std::move(connection));
  if (!answering) return pool_->Post([this, shared] { Serve(std::move(*shared)); });
  (*shared)->executor()->Post([this, shared] {
    Activate(shared->get());
    const Next next = (*shared)->Continue();
    Release(std::move(*shared), next);
  });
}

void HttpServer::Impl::CloseIdle(TimePoint now) {
  for (auto it = idle_.begin(); it != idle_.end();) {
    if (it->second->give_up_at() > now) {
      ++it;
    } else if (it->second->is_answering()) {
      it->second->socket().Shutdown();  // This wakes it, and it ends on a thread that may block.
      ++it;
    } else {
      it = idle_.erase(it);  // closing takes it out of epoll
      --connections_;
    }
  }
}

void HttpServer::Impl::Activate(HttpConnection* connection) {
  {
    MutexLock lock(mu_);
    active_.insert(connection);
  }
  if (stopping_) connection->socket().Shutdown();
}

void HttpServer::Impl::Serve(ConnectionPtr connection) {
  Activate(connection.get());
  auto request = connection->TakeRequest();
  const int route = request.ok() ? Find(*request).route : -1;
  ThreadPool* const apart = route >= 0 && handlers_[route].relays ? RelayPool() : nullptr;
  if (apart == nullptr) return Answer(std::move(connection), std::move(request), pool_.get());
  auto shared = std::make_shared<ConnectionPtr>(std::move(connection));
  apart->Post([this, shared, apart, taken = *std::move(request)] {
    if (stopping_) return Answer(std::move(*shared), UnavailableError("the server stops"), apart);
    Answer(std::move(*shared), taken, apart);
  });
}

Router::Match HttpServer::Impl::Find(const HttpRequest& request) const {
  const std::string_view target = request.target;
  return router_.Find(request.method, target.substr(0, target.find('?')));
}

ThreadPool* HttpServer::Impl::RelayPool() {
  MutexLock lock(mu_);
  try {
    if (!relay_pool_) relay_pool_ = std::make_unique<ThreadPool>("http-relay", kRelayThreads);
  } catch (const std::system_error&) {
    return nullptr;
  }
  return relay_pool_.get();
}

void HttpServer::Impl::Answer(ConnectionPtr connection, StatusOr<HttpRequest> request,
                              Executor* executor) {
  if (!request.ok()) {
    connection->AnswerError(request.status());
    return Release(std::move(connection), Next::kClose);
  }
  connection->BeginAnswer(*request, Handle(*connection, *request), executor);
  const Next next = connection->Continue();
  Release(std::move(connection), next);
}

void HttpServer::Impl::Release(ConnectionPtr connection, Next next) {
  const bool keep = next != Next::kClose && !stopping_;
  {
    MutexLock lock(mu_);
    active_.erase(connection.get());
    if (keep) returned_.emplace_back(std::move(connection), next);
  }
  if (keep) {
    Wake();
  } else {
    connection.reset();
    --connections_;
  }
}

HttpResponse HttpServer::Impl::Handle(HttpConnection& connection, HttpRequest& request) {
  const Status admitted =
      connection.admission().ok() ? CheckHostOfBrowser(request) : connection.admission();
  if (!admitted.ok()) return HttpResponse::Text(403, admitted.message() + "\n");
  const Router::Match match = Find(request);
  if (match.route < 0) {
    if (match.method_allowed)
      return HttpResponse::Text(404, "no such page: " + request.path + "\n");
    return HttpResponse::Text(405, request.method + " is not possible here\n");
  }
  request.parameters = match.parameters;
  const Handler& handler = handlers_[static_cast<size_t>(match.route)];
  if (authenticator_ != nullptr) {
    std::optional<HttpResponse> refusal = authenticator_(handler.access, request);
    if (refusal.has_value()) return *std::move(refusal);
  }
  const bool has_body =
      request.headers.Has("Content-Length") || request.headers.Has("Transfer-Encoding");
  if (handler.body == HttpBody::kStream) {
    request.body_reader = &connection;
  } else if (handler.access == Access::kSigned && has_body) {
    return {.receiver = std::make_shared<SignedBodyReceiver>(request, &handler.handle, options_)};
  } else if (const Status read = connection.ReadWholeBody(&request.body); !read.ok()) {
    return BadBodyAnswer(read);
  }
  return handler.handle(request);
}

HttpServer::HttpServer(const HttpServerOptions& options) : impl_(std::make_unique<Impl>(options)) {}

HttpServer::~HttpServer() = default;

void HttpServer::Route(std::string method, std::string_view pattern, Access access,
                       HttpHandler handler, HttpBody body) {
  impl_->Route(std::move(method), pattern, access, std::move(handler), body, /*relays=*/false);
}

void HttpServer::RouteRelay(std::string method, std::string_view pattern, Access access,
                            HttpHandler handler, HttpBody body) {
  impl_->Route(std::move(method), pattern, access, std::move(handler), body, /*relays=*/true);
}

void HttpServer::WrapHandlers(const Wrapper& around) {
  impl_->WrapHandlers(around);
}

void HttpServer::SetAuthenticator(Authenticator authenticator) {
  impl_->SetAuthenticator(std::move(authenticator));
}

Status HttpServer::Start() {
  return impl_->Start();
}

void HttpServer::Stop() {
  impl_->Stop();
}

int HttpServer::port() const {
  return impl_->port();
}

void AddMetricsRoutes(HttpServer* server, const MetricsRegistry* registry) {
  server->Route("GET", "/jmx", Access::kUser, [registry](HttpRequest& request) {
    const auto json = JmxJson(*registry, request.Query("qry"), request.Query("get"));
    return json.ok() ? HttpResponse::Json(*json) : HttpResponse::Error(json.status());
  });
  server->Route("GET", "/prom", Access::kUser, [registry](HttpRequest&) {
    HttpResponse response = HttpResponse::Text(200, PrometheusText(registry->Read()));
    response.content_type = std::string(kPrometheusContentType);
    return response;
  });
}

}  // namespace tusk
