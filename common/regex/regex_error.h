// Why a regular expression has no answer. It is no Status, since the kernels link no other library.
#pragma once

#include <stdexcept>
#include <string>

namespace tusk::regex {

class RegexError : public std::runtime_error {
 public:
  enum class Kind {
    kInvalid,      // Java rejects the pattern too. The message says why.
    kUnsupported,  // The message names a construct for which Java's answer cannot be given.
    kTooCostly,    // A search has run out of steps or of memory.
  };

  RegexError(Kind kind, const std::string& message) : std::runtime_error(message), kind_(kind) {}
  Kind kind() const { return kind_; }
  // The message, for a reader who is not told the kind.
  std::string Reason() const {
    return kind_ == Kind::kUnsupported ? std::string("not supported: ") + what() : what();
  }

 private:
  Kind kind_;
};

[[noreturn]] inline void ThrowInvalid(const std::string& reason) {
  throw RegexError(RegexError::Kind::kInvalid, reason);
}
[[noreturn]] inline void ThrowUnsupported(const std::string& construct) {
  throw RegexError(RegexError::Kind::kUnsupported, construct);
}

}  // namespace tusk::regex
