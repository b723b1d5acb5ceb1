// Stands in the wheel's bin/ under the name of each command and daemon, and becomes the real program
// in lib/tusk/bin. A script in Python would take several times as long as `hdfs dfs -ls` itself.
//
// It uses the C library alone, because loading the C++ library would double its cost.
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int main(int, char** argv) {
  constexpr int kCannotStart = 127;
  char folder[PATH_MAX] = {};
  if (readlink("/proc/self/exe", folder, sizeof(folder) - 1) <= 0) {
    fprintf(stderr, "tusk: /proc/self/exe: %s: mount /proc\n", strerror(errno));
    return kCannotStart;
  }
  char* const name = strrchr(folder, '/') + 1;
  name[-1] = '\0';
  const bool daemon = strncmp(name, "tusk-", strlen("tusk-")) == 0;
  char program[2 * PATH_MAX + 32];
  snprintf(program, sizeof(program), "%s/../lib/tusk/bin/%s", folder, daemon ? name : "tusk");
  execv(program, argv);
  fprintf(stderr, "%s: %s: %s: install the wheel again; link to its commands, do not copy them\n",
          name, program, strerror(errno));
  return kCannotStart;
}
