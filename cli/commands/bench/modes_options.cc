#include "cli/commands/bench/modes_options.h"

#include "cli/option_parser.h"
#include "common/config/configuration.h"
#include "common/io/slow_disk.h"

namespace tusk::cli {
namespace {

constexpr int64_t kMinSize = int64_t{1} << 20;
constexpr int64_t kMaxSize = int64_t{1} << 40;

std::vector<BenchProgram> ProgramsNamed(const std::string& name) {
  using enum BenchProgram;
  if (name == "wordcount") return {kWordCount};
  if (name == "sort") return {kSort};
  if (name == "lr") return {kLogisticRegression};
  return {kWordCount, kSort, kLogisticRegression};
}

}  // namespace

const char* const kModesUsage =
    R"(usage: tusk bench modes [--program wordcount|sort|lr|all] [--size 64m] [--iterations 10]
                        [--disk hdd|RATE,SEEK] [--compare-disks] [--runs 1] [--input PATH]
                        [--explain] [--report FILE.html] [--json] [--keep]

When does memory beat the disk, by how much, and why? Runs programs in both modes on the
running cluster and checks that the results agree; the exit code is 1 if they do not.
Logistic regression (lr) runs as a chain of MapReduce jobs, and as an RDD program in both modes.

  --size           of each input; inputs are kept below tusk-bench in your home directory
  --input          a text of your own in the DFS, for word count
  --disk           makes each worker's disk as slow as a hard disk; hdd is 150MB/s,8ms
  --compare-disks  shows this machine's disk and the slow one side by side
  --runs           repeats each run and takes the median, which tells a small gain from chance
  --explain        prints all figures and all reasons before the summary
  --report         writes a page with charts
  --json           prints the figures as JSON, and nothing else
  --keep           leaves the programs' outputs in the DFS
)";

StatusOr<ModesOptions> ParseModesOptions(const std::vector<std::string>& args) {
  ModesOptions options;
  std::string program = "all";
  const auto set_size = [&](const std::string& value) {
    const auto size = ParseSize(value);
    if (!size.ok() || *size < kMinSize || *size > kMaxSize) {
      return InvalidArgumentError("--size " + value + ": expected a size from 1m to 1t");
    }
    options.size_bytes = *size;
    return Status::Ok();
  };
  const auto set_disk = [&](const std::string& value) -> Status {
    options.disk = value;
    return DiskSpeed::Parse(value).status();
  };
  const Syntax syntax{
      .options = {Option::Choice("--program", {"wordcount", "sort", "lr", "all"}, &program),
                  {"--size", set_size},
                  Option::Number("--iterations", 1, 1000, &options.iterations),
                  Option::Number("--runs", 1, 99, &options.runs),
                  Option::Text("--input", &options.input),
                  {"--disk", set_disk},
                  Option::Flag("--compare-disks", &options.compare_disks),
                  Option::Flag("--explain", &options.explain),
                  Option::Text("--report", &options.report),
                  Option::Flag("--json", &options.json),
                  Option::Flag("--keep", &options.keep)}};
  ASSIGN_OR_RETURN(const CommandLine line, ParseCommandLine(args, syntax));
  options.help = line.help;
  options.programs = ProgramsNamed(program);
  if (options.explain && options.json) {
    return InvalidArgumentError("--json holds all that --explain prints: give one of them");
  }
  if (options.compare_disks && options.disk == "real") {
    return InvalidArgumentError("--compare-disks needs a slow disk: leave --disk real out");
  }
  if (options.compare_disks && options.disk.empty()) options.disk = "hdd";
  return options;
}

}  // namespace tusk::cli
