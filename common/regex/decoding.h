// From UTF-8 to code points. As in Java, bytes that are not UTF-8 give U+FFFD.
#pragma once

#include <string>
#include <string_view>

namespace tusk::regex {

// Returns the number of characters. `offsets` gets where each begins, and where the last ends.
size_t Decode(std::string_view bytes, char32_t* characters, size_t* offsets);
std::u32string Decoded(std::string_view bytes);

// Copies each byte to a character. Returns false unless all are ASCII.
bool WidenAscii(std::string_view bytes, char32_t* __restrict out);

}  // namespace tusk::regex
