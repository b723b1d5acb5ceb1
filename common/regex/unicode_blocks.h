// Unicode's blocks, for \p{InCyrillic} and the like. PCRE2 has none.
#pragma once

#include <span>
#include <string_view>

namespace tusk::regex {

struct UnicodeBlock {
  char32_t first;
  char32_t last;
  std::string_view name;
};

// Those up to U+FFFF, and beyond it those of emoji, mathematical letters and Chinese.
std::span<const UnicodeBlock> UnicodeBlocks();

}  // namespace tusk::regex
