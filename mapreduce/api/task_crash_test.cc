#include "mapreduce/api/task_crash.h"

#include <gtest/gtest.h>
#include <sys/prctl.h>

#include <csignal>
#include <cstdlib>
#include <string>
#include <utility>

namespace tusk::mapreduce {
namespace {

struct Counting {};

void AbortOnThread(const char* name) {
  ::prctl(PR_SET_NAME, name);
  std::signal(SIGABRT, SIG_DFL);  // A sanitizer's handler would stay.
  ReportTaskCrashes();
  const std::string value = "a\n" + std::string(100, 'b');
  const CrashSite outer([&value](CrashLine& line) {
    line.Add(", at record ", 3);
    line.AddExcerpt(", key ", std::pair(1, 2));
    line.AddExcerpt(", value ", value);
  });
  {
    const CrashSite ended([](CrashLine& line) { line.Add(", elsewhere"); });
  }
  std::abort();
}

TEST(TaskCrashDeathTest, OneLineSaysWhereATaskStoodAndTheSignalEndsTheProcess) {
  EXPECT_EXIT(AbortOnThread(kTaskThreadName), testing::KilledBySignal(SIGABRT),
              "^the program has crashed in a task with signal 6 \\(Aborted\\), at record 3, "
              "value \"a b{58}\\.\\.\\.\"\n$");
}

TEST(TaskCrashDeathTest, ACrashOnAnotherThreadIsNotBlamedOnATask) {
  EXPECT_EXIT(AbortOnThread("upkeep"), testing::KilledBySignal(SIGABRT), "^$");
}

TEST(TaskCrashTest, AClassHasTheNameOfItsSource) {
  EXPECT_EQ(ClassName(typeid(Counting)), "tusk::mapreduce::Counting");
}

}  // namespace
}  // namespace tusk::mapreduce
