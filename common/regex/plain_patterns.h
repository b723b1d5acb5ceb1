// The patterns on which an engine of automata, such as Sail's, certainly agrees with Java. They have
// only characters, ranges, groups, alternatives, simple repetitions, \A and \z.
#pragma once

#include <optional>
#include <string>

#include "common/regex/tree.h"

namespace tusk::regex {

// Returns a translation that finds the same first match with the same groups, if the pattern is plain.
std::optional<std::string> PlainPattern(const Tree& tree);

// Returns a translation that matches in the same texts. For that, the pattern may also end with $.
std::optional<std::string> PlainCondition(Tree tree);

}  // namespace tusk::regex
