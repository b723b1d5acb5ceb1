#include "namenode/journal/server/journal_line.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/concurrent/mutex.h"
#include "common/grpc/status_bridge.h"

namespace tusk::namenode {
namespace {

constexpr size_t kNumberSize = 8;
constexpr Duration kLookInterval = std::chrono::milliseconds(100);

std::string Numbered(uint64_t number, std::string_view rest) {
  std::string message;
  message.reserve(kNumberSize + 1 + rest.size());
  AppendBigEndian<uint64_t>(&message, number);
  message += rest;
  return message;
}

}  // namespace

struct JournalLine::State {
  struct Pending {
    Done done;
    TimePoint deadline;
    const GrpcStream* stream = nullptr;
  };

  // Answers all that `ends` is true for.
  template <typename Ends>
  void End(const Status& why, Ends ends) EXCLUDES(mu) {
    std::vector<Done> ended;
    {
      MutexLock lock(mu);
      for (auto it = pending.begin(); it != pending.end();) {
        if (!ends(it->first, it->second)) {
          ++it;
          continue;
        }
        ended.push_back(std::move(it->second.done));
        it = pending.erase(it);
      }
    }
    for (const Done& done : ended) done(why);
  }

  Mutex mu;
  CondVar none_open;
  int open GUARDED_BY(mu) = 0;  // streams
  GrpcStreamPtr stream GUARDED_BY(mu);
  uint64_t last GUARDED_BY(mu) = 0;
  std::map<uint64_t, Pending> pending GUARDED_BY(mu);
};

JournalLine::JournalLine(GrpcChannel* channel, const char* method, Timer* timer, Duration limit)
    : channel_(channel), method_(method), limit_(limit), state_(std::make_shared<State>()) {
  timer_ = timer->Every(kLookInterval, [state = state_] {
    const TimePoint now = Clock::Real()->Now();
    state->End(DeadlineExceededError("no answer in time"),
               [now](uint64_t, const State::Pending& each) { return each.deadline <= now; });
  });
}

JournalLine::~JournalLine() {
  timer_.Cancel();
  GrpcStreamPtr stream;
  {
    MutexLock lock(state_->mu);
    stream = state_->stream;
  }
  if (stream != nullptr) stream->Cancel();
  MutexLock lock(state_->mu);
  while (state_->open > 0) state_->none_open.Wait(state_->mu);
}

GrpcStreamPtr JournalLine::Open() {
  const std::shared_ptr<State> state = state_;
  StreamHandler handler;
  handler.message = [state](const GrpcStreamPtr&, const std::string& message) {
    if (message.size() <= kNumberSize) return;
    Done done;
    {
      MutexLock lock(state->mu);
      const auto pending = state->pending.find(LoadBigEndian<uint64_t>(message.data()));
      if (pending == state->pending.end()) return;  // it came too late
      done = std::move(pending->second.done);
      state->pending.erase(pending);
    }
    std::string rest = message.substr(kNumberSize + 1);
    if (message[kNumberSize] == 0) return done(std::move(rest));
    done(FromWire({.code = message[kNumberSize], .message = {rest.data(), rest.size()}}));
  };
  handler.closed = [state](const GrpcStreamPtr& stream, const Status& status) {
    {
      MutexLock lock(state->mu);
      if (state->stream == stream) state->stream.reset();
    }
    const Status why = UnavailableError(status.ok() ? "the call has ended" : status.message());
    state->End(why, [&stream](uint64_t, const State::Pending& each) {
      return each.stream == stream.get();
    });
    MutexLock lock(state->mu);
    if (--state->open == 0) state->none_open.NotifyAll();
  };
  {
    MutexLock lock(state->mu);
    ++state->open;
  }
  return channel_->OpenStream(method_, std::move(handler));
}

void JournalLine::Ask(const std::string& request, Done done) {
  GrpcStreamPtr stream;
  {
    MutexLock lock(state_->mu);
    stream = state_->stream;
  }
  if (stream == nullptr) {
    GrpcStreamPtr opened = Open();
    MutexLock lock(state_->mu);
    if (state_->stream == nullptr)
      state_->stream = opened;  // perhaps it has ended already: see below
    stream = state_->stream;
    if (stream != opened) opened->Close();
  }
  uint64_t number = 0;
  {
    MutexLock lock(state_->mu);
    number = ++state_->last;
    state_->pending[number] = {
        .done = std::move(done), .deadline = Clock::Real()->Now() + limit_, .stream = stream.get()};
  }
  if (stream->Send(Numbered(number, request)) == SendResult::kOk) return;
  {
    MutexLock lock(state_->mu);
    if (state_->stream == stream) state_->stream.reset();
  }
  stream->Cancel();
  state_->End(UnavailableError("the connection has ended"),
              [number](uint64_t each, const State::Pending&) { return each == number; });
}

void JournalLine::AddTo(GrpcServices* services, const char* method, Answer answer) {
  services->AddStream(method, [answer = std::move(answer)](const GrpcCaller&) {
    StreamHandler handler;
    handler.message = [answer](const GrpcStreamPtr& stream, const std::string& message) {
      if (message.size() < kNumberSize) return stream->Cancel();
      const auto number = LoadBigEndian<uint64_t>(message.data());
      answer(message.substr(kNumberSize), [stream, number](const StatusOr<std::string>& result) {
        const std::string_view rest = result.ok() ? *result : result.status().message();
        std::string reply =
            Numbered(number, std::string(1, static_cast<char>(result.status().code())));
        reply += rest;
        if (stream->Send(std::move(reply)) != SendResult::kOk) stream->Cancel();
      });
    };
    handler.closed = [](const GrpcStreamPtr&, const Status&) {};
    return handler;
  });
}

}  // namespace tusk::namenode
