#include "yarnlite/scheduler/delay.h"

#include <gtest/gtest.h>

namespace tusk::yarnlite {
namespace {

using std::chrono::milliseconds;

constexpr DelayOptions kOptions{.node = milliseconds(200), .rack = milliseconds(300)};
constexpr TimePoint kFirstOffer{std::chrono::hours(1)};

TEST(LocalityDelayTest, WidensFromNodeToRackToAny) {
  LocalityDelay delay;
  EXPECT_EQ(delay.Allowed(kFirstOffer, Locality::kNode, kOptions), Locality::kNode);
  EXPECT_EQ(delay.NextChange(kFirstOffer, Locality::kNode, kOptions),
            kFirstOffer + milliseconds(200));
  EXPECT_EQ(delay.Allowed(kFirstOffer + milliseconds(199), Locality::kNode, kOptions),
            Locality::kNode);
  EXPECT_EQ(delay.Allowed(kFirstOffer + milliseconds(200), Locality::kNode, kOptions),
            Locality::kRack);
  EXPECT_EQ(delay.NextChange(kFirstOffer + milliseconds(200), Locality::kNode, kOptions),
            kFirstOffer + milliseconds(500));
  EXPECT_EQ(delay.Allowed(kFirstOffer + milliseconds(500), Locality::kNode, kOptions),
            Locality::kAny);
  EXPECT_EQ(delay.NextChange(kFirstOffer + milliseconds(500), Locality::kNode, kOptions),
            std::nullopt);
}

TEST(LocalityDelayTest, DoesNotWaitForALevelThatCannotBe) {
  LocalityDelay rack_at_best;
  EXPECT_EQ(rack_at_best.Allowed(kFirstOffer, Locality::kRack, kOptions), Locality::kRack);
  EXPECT_EQ(rack_at_best.Allowed(kFirstOffer + milliseconds(300), Locality::kRack, kOptions),
            Locality::kAny);
  LocalityDelay anywhere;
  EXPECT_EQ(anywhere.Allowed(kFirstOffer, Locality::kAny, kOptions), Locality::kAny);
}

TEST(LocalityDelayTest, OnlyANearGrantBeginsTheWaitAnew) {
  LocalityDelay delay;
  delay.Allowed(kFirstOffer, Locality::kNode, kOptions);
  delay.Granted(Locality::kAny);
  EXPECT_EQ(delay.Allowed(kFirstOffer + milliseconds(600), Locality::kNode, kOptions),
            Locality::kAny);
  delay.Granted(Locality::kNode);
  EXPECT_EQ(delay.Allowed(kFirstOffer + milliseconds(700), Locality::kNode, kOptions),
            Locality::kNode);
}

}  // namespace
}  // namespace tusk::yarnlite
