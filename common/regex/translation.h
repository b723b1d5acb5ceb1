// Writes a parsed pattern in PCRE2's syntax, so that it matches what it matches in Java.
#pragma once

#include <string>
#include <vector>

#include "common/regex/tree.h"

namespace tusk::regex {

// A condition that PCRE2's syntax cannot express. The matcher tests it in a callout.
struct Check {
  enum class Kind {
    kLookBehind,     // The pattern `number`, of this `width`, matches up to here.
    kLookBehindEnd,  // This is where the running look-behind must end.
    kLastMatchEnd,   // \G
    kReference,      // The text of group `number` follows, but for the `ignored_case`.
    kReferenceEnd,   // That text ends here.
    kFirstVisit,     // This search has not been at this check and position before.
  };

  Kind kind;
  size_t number = 0;
  Width width = {};
  bool is_negated = false;
  IgnoredCase ignored_case = IgnoredCase::kNone;
};

struct Translation {
  std::vector<std::string> patterns;  // the whole pattern, then its look-behinds of varying length
  std::vector<Check> checks;          // by the numbers of the callouts
};

struct TranslationOptions {
  // The result is for another engine than PCRE2. That engine rejects what it cannot run.
  bool for_automata = false;
  // The result is faster, and right only for texts in ASCII.
  bool for_ascii = false;
  // Like Java, loops do not try a position twice, so that (a+)+b takes no exponential time.
  bool remembers_failures = false;
};

// Throws a RegexError for a pattern that is invalid or unsupported.
Translation Translate(const Tree& tree, TranslationOptions options);

}  // namespace tusk::regex
