#include "mapreduce/python/python_program.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>

#include "mapreduce/python/context_service.h"
#include "mapreduce/python/python_operator.h"
#include "mapreduce/python/settings.h"
#include "mapreduce/python/workers.h"

namespace tusk::mapreduce::python {
namespace {

int ServePython(Engine* engine, Socket requests) {
  Socket answers(Fd(::fcntl(requests.fd(), F_DUPFD_CLOEXEC, 0)), "Python");
  return ContextService(engine, {&PythonOp}, std::move(requests), std::move(answers)).Serve();
}

StatusOr<int> RunInContainer(Engine* engine, std::vector<std::string> arguments) {
  ASSIGN_OR_RETURN(auto ends, Socket::Pair());
  ASSIGN_OR_RETURN(const auto python,
                   SpawnPython(engine->Option(kInterpreterKey).value_or(""),
                               {.argv = std::move(arguments), .pass_fds = {ends.second.fd()}}));
  ends.second = {};
  ServePython(engine, std::move(ends.first));
  return python->Wait().ShellCode();
}

}  // namespace

int ServeProgram(Engine* engine, std::vector<std::string> arguments) {
  if (arguments.empty()) return ServePython(engine, Socket(Fd(::dup(STDIN_FILENO)), "Python"));
  const StatusOr<int> code = RunInContainer(engine, std::move(arguments));
  if (!code.ok()) std::fprintf(stderr, "driver: %s\n", code.status().message().c_str());
  return code.ok() ? *code : 1;
}

}  // namespace tusk::mapreduce::python
