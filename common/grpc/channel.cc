#include "common/grpc/channel.h"

#include <list>
#include <optional>
#include <utility>
#include <vector>

#include "common/concurrent/mutex.h"
#include "common/concurrent/notification.h"
#include "common/fault/partition.h"
#include "common/grpc/link_certificate.h"
#include "common/grpc/message.h"

namespace tusk {

// The streams about which gRPC's threads may still post something to the executor.
struct GrpcChannel::OpenStreams : std::enable_shared_from_this<OpenStreams> {
  // The stream stays in the list as long as the result lives.
  std::shared_ptr<const void> Add(const GrpcStreamPtr& stream) EXCLUDES(mu) {
    MutexLock adding(mu);
    const auto entry = streams.emplace(streams.end(), stream);
    return {this, [open = shared_from_this(), entry](const void*) {
              MutexLock removing(open->mu);
              open->streams.erase(entry);
              if (open->streams.empty()) open->none.NotifyAll();
            }};
  }

  void CancelAndWait() EXCLUDES(mu) {
    std::vector<std::weak_ptr<GrpcStream>> left;
    {
      MutexLock lock(mu);
      left.assign(streams.begin(), streams.end());
    }
    for (const std::weak_ptr<GrpcStream>& each : left) {
      if (const GrpcStreamPtr stream = each.lock()) stream->Cancel();
    }
    MutexLock lock(mu);
    while (!streams.empty()) none.Wait(mu);
  }

  Mutex mu;
  CondVar none;
  std::list<std::weak_ptr<GrpcStream>> streams GUARDED_BY(mu);
};

GrpcChannel::GrpcChannel(Options options, ClusterSecret secret, const Clock* clock,
                         Executor* executor)
    : options_(std::move(options)),
      secret_(std::move(secret)),
      clock_(clock),
      executor_(executor),
      wire_(DialWire(options_.target.c_str(), options_.local_address.c_str(),
                     LinkCertificate(secret_).texts())),
      open_(std::make_shared<OpenStreams>()) {}

GrpcChannel::~GrpcChannel() {
  open_->CancelAndWait();
}

GrpcStreamPtr GrpcChannel::Open(const std::string& method, StreamHandler handler, Duration limit) {
  auto stream = std::make_shared<GrpcStream>(
      GrpcStream::Options{.side = GrpcStream::Side::kClient, .limits = options_.limits},
      std::move(handler), executor_);
  const std::string signature = secret_.Sign(method, options_.caller, clock_->WallMillis());
  std::unique_ptr<Wire> wire(
      wire_->NewCall(method.c_str(), signature.c_str(), static_cast<long>(ToMillis(limit))));
  if (IsCutOff()) stream->Cancel();
  stream->Begin(std::move(wire), open_->Add(stream));
  return stream;
}

GrpcStreamPtr GrpcChannel::OpenStream(const std::string& method, StreamHandler handler) {
  return Open(method, std::move(handler), Duration(0));
}

GrpcStreamPtr GrpcChannel::Call(const std::string& method, std::string request, Duration limit,
                                std::function<void(StatusOr<std::string>)> done) {
  if (const Status fits = CheckMessageSize(request.size()); !fits.ok()) {
    executor_->Post([done = std::move(done), fits] { done(fits); });
    return nullptr;
  }
  auto answer = std::make_shared<std::optional<std::string>>();
  StreamHandler handler;
  handler.message = [answer](const GrpcStreamPtr&, std::string message) {
    *answer = std::move(message);
  };
  handler.closed = [answer, method, done = std::move(done)](const GrpcStreamPtr&,
                                                            const Status& status) {
    if (!status.ok()) return done(status);
    if (!answer->has_value()) return done(InternalError(method + " ended without an answer"));
    done(std::move(**answer));
  };
  const GrpcStreamPtr stream = Open(method, std::move(handler), limit);
  stream->Send(std::move(request));  // when the call has ended already, `closed` says so
  stream->Close();
  return stream;
}

StatusOr<std::string> GrpcChannel::CallAndWait(const std::string& method, std::string request,
                                               Duration limit) {
  struct Waiter {
    Notification done;
    std::optional<StatusOr<std::string>> result;
  };
  auto waiter = std::make_shared<Waiter>();
  Call(method, std::move(request), limit, [waiter](StatusOr<std::string> result) {
    waiter->result = std::move(result);
    waiter->done.Notify();
  });
  waiter->done.Wait();
  return std::move(*waiter->result);
}

}  // namespace tusk
