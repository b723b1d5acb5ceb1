// What matches one character: a literal, a class, or a combination of classes.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace tusk::regex {

inline constexpr char32_t kMaxCodePoint = 0x10FFFF;
inline constexpr char32_t kReplacementCharacter = 0xFFFD;
// Tables keep a byte that is not UTF-8 as an unassigned code point in this range. See
// python/tusk/_tables/formats/invalid_bytes.py.
inline constexpr char32_t kFirstEscapedByte = 0xDFE10;
inline constexpr char32_t kLastEscapedByte = 0xDFFDF;

// The letters whose case is ignored: none, those of ASCII with (?i), and all with (?iu).
enum class IgnoredCase { kNone, kAscii, kUnicode };

// Characters that differ only in the ignored case have the same result.
char32_t Folded(char32_t character, IgnoredCase ignored);

class CharacterSet {
 public:
  using Range = std::pair<char32_t, char32_t>;  // the first and the last code point

  CharacterSet() = default;
  // `properties` is a row of PCRE2's properties, such as \p{L}\p{Nd}.
  explicit CharacterSet(std::vector<Range> ranges, std::string properties = "");

  // Java has different rules of case for a range, a lone literal, and a literal in a word, that is,
  // beside another literal.
  static CharacterSet OfLiteral(char32_t literal, IgnoredCase ignored, bool is_in_word = false);
  static CharacterSet OfRange(Range range, IgnoredCase ignored);

  CharacterSet Union(const CharacterSet& other) const;
  CharacterSet Intersection(const CharacterSet& other) const;
  CharacterSet Complement() const;

  bool has_only_ranges() const { return properties_.empty() && expression_.empty(); }
  bool RangesContain(char32_t point) const;
  // Returns one item of PCRE2's syntax, which a quantifier may follow.
  std::string ToPcre() const;

 private:
  static CharacterSet OfExpression(std::string expression);
  std::string Members() const;

  std::vector<Range> ranges_;  // sorted, and with gaps between them
  std::string properties_;
  std::string
      expression_;  // It replaces the other two where no list of members can describe the set.
};

}  // namespace tusk::regex
