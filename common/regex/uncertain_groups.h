// The groups whose text may differ between Java and PCRE2.
//
// When Java backtracks past a look-around, an atomic group or an atomic round of a repetition, the
// groups inside keep the text of the abandoned attempt. That shows unless the final match is sure
// to set them again. The match as a whole is the same, so only a use of such a group is refused.
#pragma once

#include <set>

#include "common/regex/tree.h"

namespace tusk::regex {

// Throws a RegexError if a back reference depends on one of them.
std::set<int> FindUncertainGroups(const Tree& tree);

[[noreturn]] void RefuseUncertainGroup(int group);

}  // namespace tusk::regex
