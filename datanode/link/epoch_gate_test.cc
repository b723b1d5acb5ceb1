// What command_runner_test.cc cannot show on real volumes: a disk that fails once and then works.
#include "datanode/link/epoch_gate.h"

#include <gtest/gtest.h>

namespace tusk::datanode {
namespace {

TEST(EpochGateTest, OrdersWaitUntilAnEpochThatWasNotStoredIsWrittenAgain) {
  Status disk = UnavailableError("the disk does not answer");
  int writes = 0;
  int done = 0;
  uint64_t marked = 0;
  EpochGate gate({.store_epoch =
                      [&](uint64_t, const auto& durable) {
                        ++writes;
                        durable(disk);
                      },
                  .end_dropped = [] {},
                  .epoch_taken = [&](uint64_t epoch) { marked = epoch; },
                  .carry_out = [&](const NamenodeCommand&, const EpochOrdersPtr&) { ++done; }});
  EXPECT_TRUE(gate.Run({5, InvalidateBlocks{}}));
  EXPECT_TRUE(gate.Run({5, InvalidateBlocks{}}));
  gate.RetryStoring();
  EXPECT_EQ(done, 0);
  EXPECT_EQ(marked, 0u);

  disk = Status::Ok();
  gate.RetryStoring();
  EXPECT_EQ(done, 2);
  EXPECT_EQ(marked, 5u);
  gate.RetryStoring();
  EXPECT_EQ(writes, 3);
}

}  // namespace
}  // namespace tusk::datanode
