#include "cli/commands/job/job_command.h"

#include <algorithm>
#include <cstdio>

#include "cli/commands/job/shipped_files.h"
#include "cli/commands/job/submit.h"

namespace tusk::cli {
namespace {

constexpr const char* kJobUsage =
    "usage: %s [--mode disk|memory] [--name NAME] [-D key=value]... [-files A,B#NAME]\n"
    "         [-archives A,B#NAME] PROGRAM [ARGUMENTS]...\n"
    "  PROGRAM is the path of a program linked to libtusk, or a built-in one:\n"
    "  wordcount, wordcount-uncombined, teragen, terasort, teravalidate, lrgen, lr-mapreduce,\n"
    "  lr-rdd, pagerank, skew. These also take -D, -conf, -files and -archives after their name.\n";

// Java classes that would change the results: a program of Tusk has its parts in its own code.
Status CheckNoJavaClasses(const Configuration& conf) {
  for (const char* key :
       {"mapreduce.job.output.key.comparator.class", "mapreduce.job.output.group.comparator.class",
        "mapreduce.job.partitioner.class", "mapreduce.job.inputformat.class",
        "mapreduce.job.outputformat.class", "mapreduce.job.map.class", "mapreduce.job.reduce.class",
        "mapreduce.job.combine.class", "mapreduce.input.pathFilter.class"}) {
    if (!conf.IsSet(key)) continue;
    return UnimplementedError(
        std::string(key) +
        " names a Java class and is not supported by `tusk job run`: a program "
        "names its parts in its code, streaming jobs know some of Hadoop's");
  }
  return Status::Ok();
}

int Usage(const Invocation& invocation, const std::string& complaint) {
  if (!complaint.empty()) {
    std::fprintf(stderr, "%s: %s\n", invocation.program.c_str(), complaint.c_str());
  }
  std::fprintf(stderr, kJobUsage, invocation.program.c_str());
  return kExitUsage;
}

// Hadoop's examples take generic options after their name. This moves those before the name, which
// is the first of `args`, and returns whether there were any.
bool MoveGenericOptionsFirst(std::vector<std::string>* args) {
  constexpr std::string_view kWithValue[] = {"-D", "-conf", "-fs", "-jt", "-files", "-archives"};
  std::vector<std::string> options;
  std::vector<std::string> others;
  for (size_t i = 0; i < args->size(); ++i) {
    const std::string& word = (*args)[i];
    if (std::ranges::count(kWithValue, word) > 0 && i + 1 < args->size()) {
      options.insert(options.end(), {word, (*args)[++i]});
    } else {
      (word.starts_with("-D") && word.size() > 2 ? options : others).push_back(word);
    }
  }
  if (options.empty()) return false;
  options.insert(options.end(), others.begin(), others.end());
  *args = std::move(options);
  return true;
}

}  // namespace

void AddJobCommands(CommandTable* table) {
  table->Add({"job run", "runs a program on the cluster", &RunJobRun, /*generic_options=*/false});
  table->Add({"submit", "runs a Python program, as spark-submit does", &RunPythonCommand,
              /*generic_options=*/false});
  table->Add({"pyspark", "a Python prompt with a SparkContext", &RunPythonCommand,
              /*generic_options=*/false});
  table->Add({"kernel", "installs a Jupyter kernel for PySpark notebooks", &RunPythonCommand,
              /*generic_options=*/false});
  table->Add({"mapred job", "lists, shows and ends jobs", &RunMapredJob});
  table->Add({"mapred streaming", "runs any programs as mapper and reducer", &RunMapredStreaming,
              /*generic_options=*/false});
  for (const char* name : {"jar", "yarn jar"}) {
    table->Add({name, "runs a Java program, or Hadoop's streaming jar as mapred streaming", &RunJar,
                /*generic_options=*/false});
  }
  table->Add({"distcp", "copies folders with Hadoop's DistCp, in Java", &RunDistCp,
              /*generic_options=*/false});
  table->Add({"classpath", "prints the class path of Java programs", &RunClassPath,
              /*generic_options=*/false});
}

int RunJobRun(Invocation& invocation) {
  mapreduce::JobSubmission submission;
  std::vector<std::string>& args = invocation.args;
  ShippedFiles shipped(&invocation.conf, invocation.program);
  for (;;) {
    if (const Status status = TakeGenericOptions(&args, &invocation.conf); !status.ok()) {
      return Usage(invocation, status.message());
    }
    if (args.empty()) return Usage(invocation, "no PROGRAM was given");
    const std::string option = args.front();
    if (!option.starts_with("-")) {
      const bool built_in = FindProgram(option) != option;
      if (built_in && MoveGenericOptionsFirst(&args)) continue;
      break;
    }
    if (option == "--help" || option == "-help" || option == "-h") {
      std::printf(kJobUsage, invocation.program.c_str());
      return kExitOk;
    }
    if (option == "--client") {
      std::fprintf(stderr, "%s: --client is not supported yet\n", invocation.program.c_str());
      return kExitError;
    }
    const bool archives = option == "-archives" || option == "--archives";
    const bool ships = archives || option == "-files" || option == "--files";
    if (!ships && option != "--mode" && option != "--name") {
      return Usage(invocation, "unknown option " + option);
    }
    if (args.size() < 2) return Usage(invocation, option + " needs a value");
    if (ships) {
      if (const Status added = shipped.AddList(args[1], archives, &submission); !added.ok()) {
        std::fprintf(stderr, "%s: %s\n", invocation.program.c_str(), added.message().c_str());
        return kExitError;
      }
    } else if (option == "--mode") {
      if (args[1] != "disk" && args[1] != "memory") {
        return Usage(invocation, "--mode is disk or memory, not " + args[1]);
      }
      invocation.conf.Set("tusk.job.mode", args[1], "--mode");
    } else {
      submission.name = args[1];
    }
    args.erase(args.begin(), args.begin() + 2);
  }
  if (const Status classes = CheckNoJavaClasses(invocation.conf); !classes.ok()) {
    std::fprintf(stderr, "%s: %s\n", invocation.program.c_str(), classes.message().c_str());
    return kExitError;
  }
  submission.program = FindProgram(args.front());
  submission.args.assign(args.begin() + 1, args.end());
  submission.configuration = invocation.conf;
  return SubmitAndFollow(submission, invocation.program);
}

}  // namespace tusk::cli
