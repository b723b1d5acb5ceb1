// A join code as it is typed, the proof that a NameNode gets, and the answer that a worker gets.
#include "common/base/check.h"
#include "common/security/join_code.h"
#include "tests/fuzz/fuzz_target.h"

namespace tusk::fuzz {
namespace {

constexpr const char* kJoinAnswer = "site files";

ClusterSecret JoinSecret() {
  return *ClusterSecret::FromBytes("the secret of this cluster");
}

JoinCode IssuedCode() {
  return JoinCode::Of({.sequence = 1}, JoinSecret());
}

}  // namespace

void RunTarget(const Input& input) {
  for (const Piece& piece : input) {
    const auto typed = JoinCode::Parse(piece.bytes);
    CHECK(!typed.ok() || *JoinCode::Parse(typed->Text()) == *typed);
    CHECK(IssuedCode().Open(piece.bytes).value_or(kJoinAnswer) == kJoinAnswer);
    const auto proven = JoinCode::Verify(piece.bytes, JoinSecret());
    CHECK(!proven.ok() || proven->Proof() == piece.bytes);
  }
}

std::vector<Input> Seeds() {
  const JoinCode code = IssuedCode();
  return {{{0, code.Text()}, {0, code.Proof()}, {0, code.Seal(kJoinAnswer)}}};
}

}  // namespace tusk::fuzz
