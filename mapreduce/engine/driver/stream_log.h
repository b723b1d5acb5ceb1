// The streaming queries of a program, for its page and its report. Their number and texts are bounded.
//
// Threads: not thread-safe; the driver's lock guards it.
#pragma once

#include <vector>

#include "mapreduce/engine/plan/program_detail.h"

namespace tusk::mapreduce {

class StreamLog {
 public:
  static constexpr size_t kStreamsKept = 20;

  // Replaces what is known of that stream. Those that have ended make room first.
  void Note(StreamDetail stream);
  const std::vector<StreamDetail>& streams() const { return streams_; }

 private:
  std::vector<StreamDetail> streams_;
};

}  // namespace tusk::mapreduce
