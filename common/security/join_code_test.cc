#include "common/security/join_code.h"

#include <gtest/gtest.h>

#include "common/base/text.h"

namespace tusk {
namespace {

class JoinCodeTest : public ::testing::Test {
 protected:
  const ClusterSecret secret_ = *ClusterSecret::FromBytes("the secret of this cluster");
  const JoinCode code_ = JoinCode::Of({.issued_ms = 5, .sequence = 27}, secret_);
};

TEST_F(JoinCodeTest, IsReadAsPeopleTypeIt) {
  EXPECT_EQ(*JoinCode::Parse(ToUpper(code_.Text()) + "\r\n"), code_);
  EXPECT_EQ(code_.sequence(), 27);
  EXPECT_FALSE(JoinCode::Parse(code_.Text().substr(1)).ok());
}

TEST_F(JoinCodeTest, OnlyItsClusterAcceptsTheProof) {
  const ClusterSecret other = *ClusterSecret::FromBytes("the secret of another cluster");
  EXPECT_EQ(*JoinCode::Verify(code_.Proof(), secret_), code_);
  EXPECT_FALSE(JoinCode::Verify(code_.Proof(), other).ok());
  EXPECT_FALSE(JoinCode::Verify("", secret_).ok());
}

TEST_F(JoinCodeTest, AnAnswerOpensOnlyUnchangedAndWithItsCode) {
  const std::string sealed = code_.Seal("site files");
  EXPECT_EQ(*code_.Open(sealed), "site files");
  EXPECT_FALSE(JoinCode::Of({.issued_ms = 6, .sequence = 27}, secret_).Open(sealed).ok());
  for (size_t at = 0; at < sealed.size(); ++at) {
    std::string changed = sealed;
    changed[at] ^= 1;
    EXPECT_FALSE(code_.Open(changed).ok());
    EXPECT_FALSE(code_.Open(sealed.substr(0, at)).ok());
  }
}

}  // namespace
}  // namespace tusk
