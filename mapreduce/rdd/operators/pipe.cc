#include "mapreduce/rdd/operators/pipe.h"

#include <cstdio>

#include "common/process/child_process.h"
#include "mapreduce/engine/plan/task_timeout.h"
#include "mapreduce/rdd/encoded_op.h"
#include "mapreduce/streaming/streaming_child.h"

namespace tusk::rdd {
namespace {

struct PipeOp final : EncodedOpOf<PipeOp> {
  static constexpr const char* kKind = "Pipe";
  explicit PipeOp(Reader& in) : EncodedOpOf(in) {
    tusk::internal::DecodeAll(in, argv, environment);
  }

  Status Compute(TaskContext& task, Inputs& inputs) override {
    const auto child = mapreduce::StreamingChild::Start(ChildOptions(task));
    RETURN_IF_ERROR(Placed(child.status()));
    RETURN_IF_ERROR(ForEach(inputs, 0, [&](std::string_view, std::string_view lines) {
      return Placed((*child)->Feed(lines));
    }));
    return Placed((*child)->Finish());
  }

  mapreduce::StreamingChildOptions ChildOptions(TaskContext& task) {
    mapreduce::StreamingChildOptions options{argv, EnvironmentWith(environment),
                                             task.work_directory()};
    options.silence_limit = mapreduce::ParseTaskTimeout(task.Option(mapreduce::kTaskTimeoutKey),
                                                        std::chrono::minutes(10));
    options.on_output = [this](std::string_view line) { return passed_on = out().Add(line, ""); };
    options.on_error = [&task](std::string_view line) {
      std::fprintf(stderr, "%.*s\n", static_cast<int>(line.size()), line.data());
      task.Note(line);
    };
    options.check = [&task] { return task.Check(); };
    return options;
  }

  // An error of a later operator comes back through the child, and names its own place.
  Status Placed(const Status& status) const {
    return status.ok() || !passed_on.ok() ? status : AbortedError(Place() + status.message());
  }

  std::vector<std::string> argv;
  std::map<std::string, std::string> environment;
  Status passed_on;
};

}  // namespace

NodeHandle AddPipe(const EncodedInput& lines, const std::string& command,
                   const std::map<std::string, std::string>& environment, const Where& where) {
  const auto argv = mapreduce::SplitCommand(command);
  if (!argv.ok()) return Failed(AtPlace(argv.status(), "Pipe", where));
  if (argv->empty()) return Failed(Refused("Pipe", where, "the command is empty"));
  return AddEncoded({.op = SpecOf<PipeOp>(Encoded(*argv) + Encoded(environment))}, {lines},
                    SpecOf<KeyDecoder<std::string>>(), where);
}

}  // namespace tusk::rdd
