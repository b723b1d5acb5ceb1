#include "mapreduce/engine/plan/task_timeout.h"

#include <gtest/gtest.h>

namespace tusk::mapreduce {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

TEST(TaskTimeoutTest, EverySpellingThatTheSubmissionAcceptsIsRead) {
  const Duration fallback = hours(1);
  EXPECT_EQ(ParseTaskTimeout(std::nullopt, fallback), fallback);
  EXPECT_EQ(ParseTaskTimeout("", fallback), fallback);
  EXPECT_EQ(ParseTaskTimeout("0", fallback), Duration(0));
  EXPECT_EQ(ParseTaskTimeout(" 1500\n", fallback), milliseconds(1500));
  EXPECT_EQ(ParseTaskTimeout("0X1f", fallback), milliseconds(31));
  EXPECT_GT(ParseTaskTimeout("9223372036854775807", fallback), hours(24 * 365));
}

}  // namespace
}  // namespace tusk::mapreduce
