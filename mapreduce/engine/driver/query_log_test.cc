#include "mapreduce/engine/driver/query_log.h"

#include <gtest/gtest.h>

namespace tusk::mapreduce {
namespace {

TEST(QueryLogTest, ALongQueryOutlastsManyShortOnesAndKeepsItsTexts) {
  QueryLog log;
  log.Note({.number = 1, .name = "show", .text = "SELECT 1", .plan = std::string(1 << 20, 'x')}, 7);
  for (int number = 2; number <= 1000; ++number)
    log.Note({.number = number, .name = "count", .state = AttemptState::kSucceeded}, 8);
  EXPECT_DOUBLE_EQ(log.Progress(), 0.999);
  log.Note({.number = 1, .state = AttemptState::kFailed, .run_ms = 2, .message = "no"}, 9);
  ProgramDetail detail;
  log.Fill(&detail);
  EXPECT_EQ(detail.queries.size(), 100u);
  EXPECT_EQ(detail.queries_left_out, 900);
  const QueryDetail& first = detail.queries.front();
  EXPECT_EQ(first.name + "|" + first.text + "|" + first.message, "show|SELECT 1|no");
  EXPECT_EQ(first.start_ms, 7);
  EXPECT_EQ(first.state, AttemptState::kFailed);
  EXPECT_EQ(first.plan.size(), 8005u);
}

TEST(QueryLogTest, ShorteningKeepsCharactersWhole) {
  EXPECT_EQ(Shortened("äöüäöü", 6), "ä ... ü");
}

}  // namespace
}  // namespace tusk::mapreduce
