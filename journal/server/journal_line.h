// A master's end of a line to one JournalNode (line_frame.h).
//
// The line is only a shortcut. What it does not take goes over gRPC: while it is not connected, while a
// request is under way on it, and what is large. It logs a line whenever it comes up or goes down.
//
// Owns:    the connection and a thread, which dials again and again and takes the answers.
// Threads: thread-safe. `done` comes on the line's thread, without a lock.
// Life:    the destructor fails the request under way, and waits for an attempt to connect: a look-up
//          of the name, and half a second at most. It is not called by a `done`.
// Fails:   a request with kUnavailable when the connection ends or cannot carry the answer. It
//          has no time limit: the caller ends it by Reconnect.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/mutex.h"
#include "common/net/socket.h"
#include "common/security/cluster_secret.h"
#include "journal/server/line_frame.h"

namespace tusk::journal {

class JournalLine {
 public:
  using Done = std::function<void(StatusOr<std::string>)>;

  // `limit` is the time that the welcome, or the rest of a frame, may take. The clock dates the signature, and outlives this.
  JournalLine(HostPort to, ClusterSecret secret, const Clock* clock, Duration limit);
  ~JournalLine();

  // False when the line does not take the request: then `done` is never called.
  bool TryAsk(LineTag tag, std::string_view request, const Done& done) EXCLUDES(mu_);
  // Ends the connection if a request is under way on it, and dials again.
  void Reconnect() EXCLUDES(mu_);

 private:
  void Run() EXCLUDES(mu_);
  // Fails unless the JournalNode welcomes us.
  StatusOr<std::shared_ptr<Socket>> Connect() EXCLUDES(mu_);
  // Until the connection ends; answers why it has.
  Status TakeAnswers(Socket* socket) EXCLUDES(mu_);
  Done TakeDone() EXCLUDES(mu_);

  const HostPort to_;
  const ClusterSecret secret_;
  const Clock* const clock_;
  const Duration limit_;

  Mutex mu_;
  CondVar stopping_;
  bool stopped_ GUARDED_BY(mu_) = false;
  std::shared_ptr<Socket> socket_ GUARDED_BY(mu_);  // null: not connected
  bool welcomed_ GUARDED_BY(mu_) = false;
  Done done_ GUARDED_BY(mu_);  // null: no request is under way

  std::thread thread_;
};

}  // namespace tusk::journal
