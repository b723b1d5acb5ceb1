// Knows which copy of a call is the newest. A client that gets no answer sends the call again, perhaps on
// another connection, and goes on once that copy is answered. The earlier copy may still wait in a socket
// or a queue of ours. If the later one has logged nothing, the retry cache does not know the call, and
// running the earlier one would undo what the client has done since.
//
// Threads: thread-safe. It takes no lock until some call has been repeated.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/concurrent/mutex.h"

namespace tusk::namenode {

// One copy of a call, as Hadoop's RPC header names it.
struct CallCopy {
  std::string_view client_id;  // Without one, copies cannot be recognized.
  int32_t call_id = -1;
  int32_t retry_count = -1;  // 0 in the first copy; negative if the client does not count
  std::string_view user;     // One user's call never supersedes another's.
};

class RepeatedCalls {
 public:
  // So many repeated calls are remembered; the oldest is forgotten first.
  static constexpr size_t kMostCalls = 100'000;

  // Notes `copy`, and returns whether a later copy of the same call has been noted.
  bool IsSuperseded(const CallCopy& copy) EXCLUDES(mu_);

 private:
  std::atomic<bool> any_{false};
  Mutex mu_;
  std::unordered_map<std::string, int32_t> retry_counts_ GUARDED_BY(mu_);  // the highest of each
  std::deque<std::string> oldest_first_ GUARDED_BY(mu_);
};

}  // namespace tusk::namenode
