// Java's classes of characters that have a name: \d, \h, \s, \v, \w and \p{...}.
#pragma once

#include <string>

#include "common/regex/character_set.h"

namespace tusk::regex {

// `letter` is one of d, h, s, v and w. `is_unicode` is the flag (?U).
CharacterSet ShorthandClass(char letter, bool is_unicode);

// `name` is what stands between the braces. Throws a RegexError if it is unknown.
CharacterSet PropertyClass(const std::string& name, bool is_unicode, bool ignores_case);

}  // namespace tusk::regex
