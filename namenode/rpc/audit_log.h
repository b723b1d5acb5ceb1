// The audit log: a line in Hadoop's format for each operation that was done or denied.
//
// Owns:    the file, a thread that writes it, and at most 32 MB of lines that wait for that thread.
// Threads: thread-safe. Add never waits for the disk.
// On disk: FILE, and up to 20 older ones of 256 MB each, numbered before the file's extension.
// Fails:   when the disk falls behind or fails, lines are lost, and the NameNode's own log says so. The
//          lines of the last moment before a crash are lost too.
#pragma once

#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/concurrent/mutex.h"
#include "common/concurrent/thread_pool.h"
#include "namenode/rpc/call_entry.h"

namespace spdlog {
class logger;
}

namespace tusk::namenode {

// "bob (auth:PROXY) via oozie (auth:SIMPLE)", as Hadoop names a caller.
std::string UgiText(const User& user);

class AuditLog {
 public:
  // With `caller_context` a line ends with what the client says of its job.
  static StatusOr<std::unique_ptr<AuditLog>> Open(const std::string& path, bool caller_context,
                                                  const Clock* clock);
  AuditLog(std::shared_ptr<spdlog::logger> file, bool caller_context, const Clock* clock);
  ~AuditLog();  // It writes what waits.

  // `mode` is "owner:group:rwxr-xr-x" of what the operation has changed, or empty.
  void Add(const AuditEvent& event, const std::string& mode) EXCLUDES(mu_);

 private:
  void WriteWaiting() EXCLUDES(mu_);

  // Constant after construction.
  const std::shared_ptr<spdlog::logger> file_;
  const bool caller_context_;
  const Clock* const clock_;

  Mutex mu_;
  std::string waiting_ GUARDED_BY(mu_);  // While it is not empty, a write is posted.
  int64_t lost_ GUARDED_BY(mu_) = 0;
  ThreadPool writer_;
};

}  // namespace tusk::namenode
