#include "namenode/ha/candidacy.h"

#include <gtest/gtest.h>

namespace tusk::namenode {
namespace {

TimePoint At(int seconds) {
  return TimePoint(std::chrono::seconds(1000 + seconds));
}

TEST(CandidacyTest, OneThatCannotServeStandsOnlyWhileNobodyIsActive) {
  Candidacy candidacy;
  candidacy.NoteActive(At(0), 3);
  EXPECT_TRUE(candidacy.Stands(At(0), /*can_serve=*/true));
  EXPECT_FALSE(candidacy.Stands(At(9), false));
  EXPECT_TRUE(candidacy.Stands(At(10), false));
  candidacy.NoteActive(At(11), 3);
  EXPECT_FALSE(candidacy.Stands(At(11), false));
}

TEST(CandidacyTest, AnAbstentionOutlastsThePresentTurnAndEndsWithTheNextOrInTime) {
  Candidacy candidacy;
  candidacy.NoteActive(At(0), 3);
  candidacy.Abstain(At(0));
  candidacy.NoteActive(At(1), 3);
  EXPECT_FALSE(candidacy.Stands(At(2), /*can_serve=*/true));
  EXPECT_TRUE(candidacy.Stands(At(10), true));
  candidacy.NoteActive(At(2), 4);
  EXPECT_TRUE(candidacy.Stands(At(2), true));
}

TEST(CandidacyTest, LateNewsOfThePresentTurnDoesNotLetItIntoAPlannedChange) {
  Candidacy candidacy;
  candidacy.NoteActive(At(0), 3);
  candidacy.Abstain(At(5));
  candidacy.NoteActive(At(5), 4);
  EXPECT_FALSE(candidacy.Stands(At(5) + std::chrono::milliseconds(900), /*can_serve=*/true));
  EXPECT_TRUE(candidacy.Stands(At(6), true));
}

}  // namespace
}  // namespace tusk::namenode
