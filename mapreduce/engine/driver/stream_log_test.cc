#include "mapreduce/engine/driver/stream_log.h"

#include <gtest/gtest.h>

namespace tusk::mapreduce {
namespace {

TEST(StreamLogTest, ARunningStreamOutlastsManyThatHaveEnded) {
  StreamLog log;
  log.Note({.number = 1, .batches = 1});
  log.Note({.number = 1, .message = std::string(100000, 'x'), .batches = 2});
  for (int number = 2; number <= 100; ++number)
    log.Note({.number = number, .state = AttemptState::kSucceeded});
  ASSERT_EQ(log.streams().size(), StreamLog::kStreamsKept);
  EXPECT_EQ(log.streams().front().batches, 2);
  EXPECT_LT(log.streams().front().message.size(), 2000U);
  EXPECT_EQ(log.streams().back().number, 100);
}

}  // namespace
}  // namespace tusk::mapreduce
