// tusk job run; mapred job -list, -status, -kill, -counter; mapred streaming; hadoop jar.
#pragma once

#include "cli/command.h"

namespace tusk::cli {

void AddJobCommands(CommandTable* table);

// The commands themselves.
int RunPythonCommand(Invocation& invocation);
int RunJobRun(Invocation& invocation);
int RunMapredJob(Invocation& invocation);
int RunMapredStreaming(Invocation& invocation);
int RunJar(Invocation& invocation);
int RunDistCp(Invocation& invocation);
int RunClassPath(Invocation& invocation);

}  // namespace tusk::cli
