// Requests to one journal over a call that stays open, each answered by its number: a gRPC call for
// each would cost more than all the rest of a small append.
//
//   request = number, 8 bytes | the request
//   answer  = number, 8 bytes | 0 | the answer
//                             | an error's Code, 1 byte | its text
//
// Owns:    the open call; when it ends, the next request opens another. Borrows channel and timer.
// Threads: thread-safe. `done` comes on the channel's executor or the timer's thread, without a lock.
// Life:    the destructor ends the call and waits for that. It is not called on the executor.
// Fails:   kUnavailable when the call ends, kDeadlineExceeded when no answer comes in time.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/timer.h"
#include "common/grpc/channel.h"
#include "common/grpc/server.h"

namespace tusk::namenode {

class JournalLine {
 public:
  using Done = std::function<void(StatusOr<std::string>)>;

  JournalLine(GrpcChannel* channel, const char* method, Timer* timer, Duration limit);
  ~JournalLine();

  void Ask(const std::string& request, Done done);

  // The other end: `answer` is called for each request, and calls back once.
  using Answer = std::function<void(const std::string& request, GrpcReply reply)>;
  static void AddTo(GrpcServices* services, const char* method, Answer answer);

 private:
  struct State;

  GrpcStreamPtr Open();

  GrpcChannel* const channel_;
  const char* const method_;
  const Duration limit_;
  const std::shared_ptr<State> state_;
  TimerHandle timer_;  // last
};

}  // namespace tusk::namenode
