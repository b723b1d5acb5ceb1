// Tells how close a mistyped word is to a known one.
#pragma once

#include <cstddef>
#include <string_view>

namespace tusk {

// Counts the letters to insert, delete, replace or swap with a neighbour to make `b` of `a`.
size_t EditDistance(std::string_view a, std::string_view b);

}  // namespace tusk
