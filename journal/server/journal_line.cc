#include "journal/server/journal_line.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "common/base/web_url.h"
#include "common/concurrent/start_thread.h"

namespace tusk::journal {
namespace {

constexpr Duration kConnectLimit = std::chrono::milliseconds(500);
constexpr Duration kFirstPause = std::chrono::milliseconds(100);
constexpr Duration kLongestPause = std::chrono::seconds(2);

void LogDown(const HostPort& to, const Status& why) {
  LOG_INFO("no line to journal {}, its requests go over gRPC: {}", to.ToString(), why.message());
}

}  // namespace

JournalLine::JournalLine(HostPort to, ClusterSecret secret, const Clock* clock, Duration limit)
    : to_(std::move(to)), secret_(std::move(secret)), clock_(clock), limit_(limit) {
  if (EncryptsTraffic()) return;  // A line has no TLS.
  auto thread = TryStartThread("journal-line", [this] { Run(); });
  if (thread.ok()) {
    thread_ = std::move(thread).value();
  } else {
    LogDown(to_, thread.status());
  }
}

JournalLine::~JournalLine() {
  {
    MutexLock lock(mu_);
    stopped_ = true;
    if (socket_ != nullptr) socket_->Shutdown();
  }
  stopping_.NotifyAll();
  if (thread_.joinable()) thread_.join();
}

bool JournalLine::TryAsk(LineTag tag, std::string_view request, const Done& done) {
  if (request.size() > kMaxLineBody) return false;
  std::shared_ptr<Socket> socket;
  {
    MutexLock lock(mu_);
    if (!welcomed_ || done_ != nullptr) return false;
    done_ = done;
    socket = socket_;
  }
  SendLineFrame(socket.get(), tag, request);
  return true;
}

void JournalLine::Reconnect() {
  MutexLock lock(mu_);
  if (done_ != nullptr && socket_ != nullptr) socket_->Shutdown();
}

void JournalLine::Run() {
  bool logged_down = false;
  for (Duration pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    const StatusOr<std::shared_ptr<Socket>> socket = Connect();
    Status why = socket.status();
    if (socket.ok()) {
      LOG_INFO("line to journal {} is up", to_.ToString());
      logged_down = false;
      pause = kFirstPause;
      why = TakeAnswers(socket->get());
      (*socket)->Shutdown();
    }
    bool stopped = false;
    {
      MutexLock lock(mu_);
      welcomed_ = false;
      socket_.reset();
      stopped = stopped_;
    }
    if (const Done done = TakeDone()) done(why);
    if (stopped) return;
    if (!std::exchange(logged_down, true)) LogDown(to_, why);
    MutexLock lock(mu_);
    if (!stopped_) stopping_.WaitFor(mu_, pause);
    if (stopped_) return;
  }
}

StatusOr<std::shared_ptr<Socket>> JournalLine::Connect() {
  ASSIGN_OR_RETURN(Socket connected, Socket::Connect(to_, {.timeout = kConnectLimit}));
  auto socket = std::make_shared<Socket>(std::move(connected));
  {
    MutexLock lock(mu_);
    if (stopped_) return CancelledError("the line is closed");
    socket_ = socket;
  }
  PrepareLine(*socket);
  SendLineFrame(socket.get(), LineTag::kHello,
                secret_.Sign(kLineMethod, "namenode", clock_->WallMillis()));
  const StatusOr<LineFrame> welcome = ReceiveLineFrame(socket.get(), Deadline::After(limit_));
  if (!welcome.ok() || welcome->tag != LineTag::kAnswer) {
    return UnavailableError("it has another secret, or does not answer");
  }
  MutexLock lock(mu_);
  welcomed_ = true;
  return socket;
}

Status JournalLine::TakeAnswers(Socket* socket) {
  for (;;) {
    char first = 0;
    const StatusOr<size_t> waiting = socket->Peek(&first, 1, Deadline::Never());
    if (!waiting.ok() || *waiting == 0) return UnavailableError("the connection has ended");
    StatusOr<LineFrame> frame = ReceiveLineFrame(socket, Deadline::After(limit_));
    if (!frame.ok()) return UnavailableError(frame.status().message());
    const Done done = TakeDone();
    if (done == nullptr) return UnavailableError("the journal answers what nobody has asked");
    done(AnswerOf(std::move(frame).value()));
  }
}

JournalLine::Done JournalLine::TakeDone() {
  MutexLock lock(mu_);
  return std::exchange(done_, nullptr);
}

}  // namespace tusk::journal
