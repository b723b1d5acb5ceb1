// The native half of a Python program: its driver and, on a cluster, its runners.
#pragma once

#include <string>
#include <vector>

#include "common/base/macros.h"
#include "mapreduce/engine/plan/engine.h"

namespace tusk::mapreduce::python {

// Without `arguments` it serves the SparkContext that has started this process, on the socket that
// is its standard input. With them, in a container, it starts Python on them and serves its
// descriptor 3. It returns the program's exit code.
TUSK_EXPORT int ServeProgram(Engine* engine, std::vector<std::string> arguments);

}  // namespace tusk::mapreduce::python
