// Java's regular expressions on texts in UTF-8, run by PCRE2.
//
// It finds what Java 17's Matcher finds, except that it never divides a character beyond U+FFFF
// into surrogates. As in Java, bytes that are not UTF-8 match as U+FFFD does.
//
// Threads: one at a time.
// Fails:   by throwing a RegexError. A search that was given up never counts as "no match".
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/regex/regex_error.h"
#include "common/regex/tree.h"

namespace tusk::regex {

class Matcher {
 public:
  // With `matches_whole_text`, it is like Java's `matches`, and otherwise like `find`.
  explicit Matcher(std::string_view pattern, bool matches_whole_text = false);
  ~Matcher();

  const Tree& tree() const { return tree_; }
  int group_count() const { return tree_.group_count; }
  std::optional<int> GroupNamed(std::string_view name) const;
  // Throws for a group whose text may differ from Java's, as Group does.
  void CheckUseOfGroup(int group) const;

  // The text must outlive the calls that follow.
  void Start(std::string_view text);
  // Finds the next match. Returns false if there is none.
  bool Next();

  // These describe the last match, by offsets in bytes.
  size_t begin() const { return ByteOffset(spans_[0]); }
  size_t end() const { return ByteOffset(spans_[1]); }
  // Returns nothing if the group took no part in the match. The group must exist.
  std::optional<std::string_view> Group(int group) const;

 private:
  class Program;

  Program& CurrentProgram();
  size_t ByteOffset(size_t index) const { return is_ascii_ ? index : offsets_[index]; }

  // Constant after construction.
  Tree tree_;
  std::set<int> uncertain_groups_;
  bool has_faster_ascii_form_;

  std::array<std::unique_ptr<Program>, 4> programs_;  // for ASCII or not, remembering or not
  bool remembers_failures_ = false;                   // from the first search that took long
  std::string_view text_;
  std::vector<char32_t> buffer_;
  std::u32string_view characters_;  // the text, decoded into `buffer_`
  bool is_ascii_ = true;
  std::vector<size_t> offsets_;  // of each character and of the end, unless the text is ASCII
  size_t search_start_ = 0;
  size_t last_match_end_ = 0;
  const size_t* spans_ = nullptr;  // the begin and the end of each group, in characters
};

}  // namespace tusk::regex
