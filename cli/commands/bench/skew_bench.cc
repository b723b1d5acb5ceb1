#include "cli/commands/bench/skew_bench.h"

#include <charconv>
#include <cstdio>

#include "mapreduce/client/job_client.h"

namespace tusk::cli {
namespace {

constexpr const char* kSkewUsage =
    "usage: tusk bench skew [--records 4000000] [--partitions 8] [--mode memory|disk]\n"
    "\n"
    "Sorts, groups, sums and joins skewed records on the running cluster, without a cure and\n"
    "with each one, and shows the time and the fullest partition. Exit code 1 when results\n"
    "disagree.\n";

struct SkewOptions {
  std::string records = "4000000";
  std::string partitions = "8";
  std::string mode = "memory";
};

Status CheckNumber(const std::string& option, const std::string& text, int least, int most) {
  int value = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, value).ptr == end && value >= least && value <= most)
    return Status::Ok();
  return InvalidArgumentError(option + " " + text + ": expected a number from " +
                              std::to_string(least) + " to " + std::to_string(most));
}

StatusOr<SkewOptions> ParseOptions(const std::vector<std::string>& args) {
  SkewOptions options;
  for (size_t i = 0; i < args.size(); i += 2) {
    std::string* const value = args[i] == "--records"      ? &options.records
                               : args[i] == "--partitions" ? &options.partitions
                               : args[i] == "--mode"       ? &options.mode
                                                           : nullptr;
    if (value == nullptr) return InvalidArgumentError("unknown option " + args[i]);
    if (i + 1 == args.size()) return InvalidArgumentError(args[i] + " needs a value");
    *value = args[i + 1];
  }
  RETURN_IF_ERROR(CheckNumber("--records", options.records, 1, 2'000'000'000));
  RETURN_IF_ERROR(CheckNumber("--partitions", options.partitions, 2, 1000));
  if (options.mode == "memory" || options.mode == "disk") return options;
  return InvalidArgumentError("--mode is disk or memory, not " + options.mode);
}

Status Run(const Configuration& configuration, const SkewOptions& options) {
  mapreduce::JobSubmission submission;
  submission.program = ProgramDir() + "/examples/skew";
  submission.args = {options.records, options.partitions};
  submission.name = "skew";
  submission.configuration = configuration;
  submission.configuration.Set("tusk.job.mode", options.mode);
  ASSIGN_OR_RETURN(const auto client, mapreduce::JobClient::Create(configuration));
  ASSIGN_OR_RETURN(const yarnlite::ApplicationId id, client->Submit(submission));
  std::fprintf(stderr, "submitted %s\n", id.ToString().c_str());
  ASSIGN_OR_RETURN(const mapreduce::ProgramReport report, client->Follow(id, {}));
  std::printf("%s records in %s partitions, %s mode\n%s", options.records.c_str(),
              options.partitions.c_str(), options.mode.c_str(), report.output_tail.c_str());
  if (report.status.state == mapreduce::ProgramState::kSucceeded) return Status::Ok();
  return AbortedError(report.status.diagnostics);
}

}  // namespace

int RunSkewBench(Invocation& invocation) {
  for (const std::string& word : invocation.args) {
    if (word != "--help" && word != "-help" && word != "-h") continue;
    std::fputs(kSkewUsage, stdout);
    return kExitOk;
  }
  const auto options = ParseOptions(invocation.args);
  const Status status = options.ok() ? Run(invocation.conf, *options) : options.status();
  if (status.ok()) return kExitOk;
  std::fprintf(stderr, "%s: %s\n%s", invocation.program.c_str(), status.message().c_str(),
               options.ok() ? "" : kSkewUsage);
  return options.ok() ? kExitError : kExitUsage;
}

}  // namespace tusk::cli
