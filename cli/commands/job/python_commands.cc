// `tusk submit`, `tusk lab` and the other commands that are written in Python
// (python/tusk/_commands and _setup). This only finds the interpreter and becomes it.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "cli/commands/job/job_command.h"
#include "cli/python.h"

namespace tusk::cli {
namespace {

// Whether PYSPARK_DRIVER_PYTHON names a program that gives a prompt or notebooks, and that is not
// to run this command itself. IPython can run a script too, which is left to it.
bool IsFrontEnd(const std::string& program, const std::string& command) {
  const std::string name = program.substr(program.rfind('/') + 1);
  if (name.starts_with("jupyter")) return true;
  return command == "pyspark" && (name.starts_with("ipython") || name.starts_with("ptpython") ||
                                  name.starts_with("ptipython") || name.starts_with("bpython"));
}

}  // namespace

int RunPythonCommand(Invocation& invocation) {
  const std::string command = invocation.program.substr(invocation.program.rfind(' ') + 1);
  // As with spark-submit, the variables go first, and then the PATH.
  const std::string driver = Variable("PYSPARK_DRIVER_PYTHON");
  const bool front_end = IsFrontEnd(driver, command);
  const std::string interpreter = driver.empty() || front_end ? Variable("PYSPARK_PYTHON") : driver;
  std::vector<std::string> words{command};
  if (front_end && command == "pyspark") words.push_back("--front-end=" + driver);
  // The site's mode stands first, so that the user's own options go before it.
  if (const auto mode = invocation.conf.GetRaw("tusk.job.mode");
      mode.ok() && invocation.conf.IsSet("tusk.job.mode")) {
    words.insert(words.end(), {"--mode", mode->value_or("")});
  }
  words.insert(words.end(), invocation.args.begin(), invocation.args.end());
  // A Python program uses the default cluster only if it asks for yarn. Hive always uses it.
  const bool uses_cluster =
      !invocation.conf_is_default || command == "hive" || command == "beeline";
  // A login brings its own configuration, and warns if the user has set this variable.
  if (!invocation.conf_dir.empty() && uses_cluster && command != "login") {
    ::setenv("TUSK_CONF_DIR", invocation.conf_dir.c_str(), 1);
  }
  return Fail(invocation.program, ExecPython(interpreter, std::move(words)));
}

}  // namespace tusk::cli
