// tusk-container-launcher COMMAND...: runs one container's command as the NodeManager's own user.
#include <stdio.h>

#include "yarnlite/nodemanager/supervisor.h"

int main(int argc, char** argv) {
  const auto arguments = tusk::yarnlite::ParseLauncherArguments(argc, argv);
  if (arguments.command == nullptr) {
    fprintf(stderr, "usage: tusk-container-launcher COMMAND...\n");
    return 2;
  }
  return tusk::yarnlite::RunSupervised(arguments);
}
