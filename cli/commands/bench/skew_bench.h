// `tusk bench skew`: runs the built-in program that shows each cure for skew beside none.
#pragma once

#include "cli/commands/bench/bench_command.h"

namespace tusk::cli {

int RunSkewBench(Invocation& invocation);

}  // namespace tusk::cli
