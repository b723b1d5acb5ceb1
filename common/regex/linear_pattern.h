// Java's regular expressions for daemons. RE2 runs their translation in linear time, whoever chose the
// pattern or the text.
#pragma once

#include <memory>
#include <string_view>

#include "common/base/status.h"

namespace re2 {
class RE2;
}

namespace tusk::regex {

// With the result, RE2::FullMatch answers as Java's `matches` does. What needs backtracking, such as a
// look-around, is kInvalidArgument.
StatusOr<std::shared_ptr<const re2::RE2>> CompileLinearPattern(std::string_view pattern);

}  // namespace tusk::regex
