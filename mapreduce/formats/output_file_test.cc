#include "mapreduce/formats/output_file.h"

#include <gtest/gtest.h>

#include "common/testing/status_matchers.h"

namespace tusk::mapreduce {
namespace {

TEST(OutputFileTest, AJobChoosesTheReplicationAndBlockSizeOfItsOutput) {
  JobOptions options;
  ASSERT_OK_AND_ASSIGN(const CreateOptions usual, OutputCreateOptions(options));
  EXPECT_EQ(usual.replication, 0);
  EXPECT_EQ(usual.block_size, 0);

  options.Set("dfs.replication", "5");
  options.Set("dfs.blocksize", "2m");
  ASSERT_OK_AND_ASSIGN(const CreateOptions chosen, OutputCreateOptions(options));
  EXPECT_EQ(chosen.replication, 5);
  EXPECT_EQ(chosen.block_size, 2 << 20);

  options.Set("dfs.replication", "many");
  EXPECT_THAT(OutputCreateOptions(options), MessageContains("dfs.replication"));
}

}  // namespace
}  // namespace tusk::mapreduce
