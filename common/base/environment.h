// The environment variables of this process.
#pragma once

#include <cstdlib>
#include <string>

namespace tusk {

// Returns the environment variable `name`, or "" if it is not set.
inline std::string Variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace tusk
