// `tusk submit`, `tusk pyspark` and `tusk kernel`. They are written in Python
// (python/tusk/_commands), so this only finds the interpreter and becomes it.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "cli/commands/job/job_command.h"
#include "common/base/installation.h"

namespace tusk::cli {
namespace {

// As with spark-submit, the variables go first, and then the PATH.
std::string Interpreter() {
  for (const char* variable : {"PYSPARK_DRIVER_PYTHON", "PYSPARK_PYTHON"}) {
    const char* chosen = std::getenv(variable);
    if (chosen != nullptr && *chosen != '\0') return chosen;
  }
  return "python3";
}

}  // namespace

int RunPythonCommand(Invocation& invocation) {
  const std::string command = invocation.program.substr(invocation.program.rfind(' ') + 1);
  std::vector<std::string> words{Interpreter(), InstallationDir() + "/python/tusk/__main__.py",
                                 command};
  // The site's mode stands first, so that the user's own options go before it.
  if (const auto mode = invocation.conf.GetRaw("tusk.job.mode");
      mode.ok() && invocation.conf.IsSet("tusk.job.mode")) {
    words.insert(words.end(), {"--mode", mode->value_or("")});
  }
  words.insert(words.end(), invocation.args.begin(), invocation.args.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  if (!invocation.conf_dir.empty()) ::setenv("TUSK_CONF_DIR", invocation.conf_dir.c_str(), 1);
  ::execvp(argv[0], argv.data());
  std::fprintf(
      stderr, "%s: cannot run %s (%s): install Python 3.9 or later, or name it in PYSPARK_PYTHON\n",
      invocation.program.c_str(), argv[0], std::strerror(errno));
  return kExitError;
}

}  // namespace tusk::cli
