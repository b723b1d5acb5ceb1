#include "namenode/ha/repeated_calls.h"

#include <gtest/gtest.h>

namespace tusk::namenode {
namespace {

constexpr std::string_view kClient = "0123456789abcdef";

TEST(RepeatedCallsTest, OnlyEarlierCopiesOfTheSameCallAreSuperseded) {
  RepeatedCalls calls;
  EXPECT_FALSE(calls.IsSuperseded({kClient, 7, 0}));
  EXPECT_FALSE(calls.IsSuperseded({kClient, 7, 2}));
  EXPECT_TRUE(calls.IsSuperseded({kClient, 7, 0}));
  EXPECT_TRUE(calls.IsSuperseded({kClient, 7, 1}));
  EXPECT_FALSE(calls.IsSuperseded({kClient, 7, 2}));
  EXPECT_FALSE(calls.IsSuperseded({kClient, 8, 0}));
  EXPECT_FALSE(calls.IsSuperseded({"fedcba9876543210", 7, 0}));
}

TEST(RepeatedCallsTest, CallsWithoutAClientIdAreNotTakenForEachOther) {
  RepeatedCalls calls;
  EXPECT_FALSE(calls.IsSuperseded({"", 7, 1}));
  EXPECT_FALSE(calls.IsSuperseded({"", 7, 0}));
}

TEST(RepeatedCallsTest, TheOldestCallIsForgottenFirst) {
  RepeatedCalls calls;
  for (int32_t id = 0; id <= static_cast<int32_t>(RepeatedCalls::kMostCalls); ++id) {
    ASSERT_FALSE(calls.IsSuperseded({kClient, id, 1}));
  }
  EXPECT_FALSE(calls.IsSuperseded({kClient, 0, 0}));
  EXPECT_TRUE(calls.IsSuperseded({kClient, 1, 0}));
}

}  // namespace
}  // namespace tusk::namenode
