// Tells why a container's program could not even be loaded on this machine.
//
// The loader prints a line for each library that asks for more than the system has, and names
// neither the machine nor a cure. Pure text; no I/O.
#pragma once

#include <string>
#include <string_view>

namespace tusk::yarnlite {

// Returns one sentence when the last line of `errors`, the container's standard error, says that
// the program is for a newer system or another processor than `host` has, or that Java or Hadoop's
// jars are missing. Else it returns "".
std::string ExplainUnfitProgram(std::string_view errors, const std::string& host);

}  // namespace tusk::yarnlite
