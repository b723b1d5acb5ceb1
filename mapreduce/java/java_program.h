// The driver of a Java program's MapReduce jobs (docs/design/java.md).
#pragma once

#include "common/base/macros.h"
#include "mapreduce/engine/plan/engine.h"

namespace tusk::mapreduce::java {

// Answers the requests of the JVM that has started this process, on standard input and output, until
// that JVM closes them. Returns the exit code that the JVM has asked for.
TUSK_EXPORT int ServeProgram(Engine* engine);

}  // namespace tusk::mapreduce::java
