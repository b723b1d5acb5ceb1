// tusk-container-launcher runs one container's command as the NodeManager's own user.
#include <stdio.h>

#include "yarnlite/nodemanager/supervisor.h"

int main(int argc, char** argv) {
  const auto arguments = tusk::yarnlite::ParseLauncherArguments(argc, argv);
  if (arguments.command == nullptr) {
    fprintf(stderr, "usage: tusk-container-launcher --protocol=1 GRACE_MS COMMAND...\n");
    return 2;
  }
  return tusk::yarnlite::RunSupervised(arguments);
}
