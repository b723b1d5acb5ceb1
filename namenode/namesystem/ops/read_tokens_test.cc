// Who gets block tokens with the locations of a file.
#include "namenode/namesystem/testing/namesystem_fixture.h"

namespace tusk::namenode {
namespace {

using ReadTokensTest = NamesystemTest;

TEST_F(ReadTokensTest, AListingHasTokensOnlyForFilesThatTheCallerMayRead) {
  const ClusterSecret secret = ClusterSecret::FromBytes("the secret of this cluster").value();
  const Duration hour = std::chrono::hours(1);
  options_.block_tokens = std::make_shared<BlockTokens>(secret, hour, hour, &clock_);
  Start();
  ns_->log().RaiseFeatureLevel(kFeatureLevel);
  AddDatanode("a");
  const ExtendedBlock block = WriteFile("/f", "a");
  const auto listed_token = [&](const Caller& caller, const std::string& path) {
    const auto listing = ops::GetListing(*ns_, caller, path, "", /*need_location=*/true).value();
    const LocatedBlocks& located = *listing->entries.at(0).locations;
    EXPECT_EQ(located.blocks.at(0).token, located.last_block->token);
    return options_.block_tokens->Check(located.last_block->token, block, BlockAccess::kRead);
  };
  EXPECT_OK(listed_token(As("bob"), "/"));

  ASSERT_OK(ops::SetPermission(*ns_, Super(), "/f", {0600}));
  ASSERT_OK(ops::SetSnapshottable(*ns_, Super(), "/", /*allowed=*/true));
  ASSERT_OK(ops::CreateSnapshot(*ns_, Super(), "/", "s"));
  for (const char* const path : {"/", "/f", "/.snapshot/s"}) {
    EXPECT_OK(listed_token(Super(), path));
    EXPECT_THAT(listed_token(As("bob"), path), MessageContains("no block token"));
  }
}

}  // namespace
}  // namespace tusk::namenode
