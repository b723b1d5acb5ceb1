// tusk: all command-line work. Called as hdfs, hadoop, yarn or mapred (links beside it) it takes
// their commands; the name of a daemon (`tusk namenode`) runs the daemon's program.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "cli/command.h"
#include "cli/commands/bench/bench_command.h"
#include "cli/commands/chaos/chaos_command.h"
#include "cli/commands/cluster/cluster.h"
#include "cli/commands/cluster/cluster_command.h"
#include "cli/commands/cluster/daemon_command.h"
#include "cli/commands/cluster/default_cluster.h"
#include "cli/commands/cluster/sheet_user.h"
#include "cli/commands/cluster/site_daemons.h"
#include "cli/commands/cluster/site_edits.h"
#include "cli/commands/dfs/dfs_command.h"
#include "cli/commands/dfsadmin/dfsadmin_command.h"
#include "cli/commands/doctor/doctor_command.h"
#include "cli/commands/fsck/fsck_command.h"
#include "cli/commands/haadmin/haadmin_command.h"
#include "cli/commands/hdfs/hdfs_commands.h"
#include "cli/commands/job/job_command.h"
#include "cli/commands/pages/pages_command.h"
#include "cli/commands/token/token_command.h"
#include "cli/commands/workers/worker_commands.h"
#include "cli/commands/yarn/yarn_command.h"
#include "cli/help.h"
#include "cli/option_parser.h"
#include "common/base/command_log.h"
#include "common/base/installation.h"
#include "common/concurrent/start_thread.h"
#include "common/config/core_keys.h"
#include "common/process/search_path.h"

namespace tusk::cli {
namespace {

void AddAllCommands(CommandTable* table) {
  AddDfsCommands(table);
  AddDfsAdminCommands(table);
  AddFsckCommands(table);
  AddPagesCommand(table);
  AddHaAdminCommands(table);
  AddHdfsCommands(table);
  AddWorkerCommands(table);
  AddJobCommands(table);
  AddBenchCommands(table);
  AddClusterCommands(table);
  AddChaosCommands(table);
  AddYarnCommands(table);
  AddDoctorCommands(table);
  AddTokenCommands(table);
}

constexpr const char* kHadoopVersion = "3.4.2";  // whose protocols and commands these are

// What the program was called as: the group in which plain names are looked up first.
struct Caller {
  std::string name;   // "tusk", "hdfs", ...
  std::string group;  // "" or "yarn", "mapred"
  // For the name of a script, such as start-dfs.sh: the arguments of `tusk` that it stands for.
  std::vector<std::string> words;
};

Caller CalledAs(const char* argv0) {
  const std::string name = std::filesystem::path(argv0).filename();
  if (name == "yarn" || name == "mapred") return {name, name};
  if (name == "hdfs" || name == "hadoop") return {name, ""};
  if (name == "hive" || name == "beeline") return {name, "", {name}};
  if (name.ends_with("-daemon.sh")) return {name, "", {"--daemon"}};
  for (const std::string action : {"start", "stop"}) {
    for (const std::string group : {"dfs", "yarn", "all"}) {
      if (name == action + "-" + group + ".sh") return {name, "", {"--daemon", action, group}};
    }
  }
  return {"tusk", ""};
}

// Returns another product's program of this name on the PATH, such as Spark's start-all.sh, or "".
std::string ForeignProgram(const std::string& name) {
  for (const std::string& path : FindOnPath(name)) {
    std::error_code error;
    const std::filesystem::path real = std::filesystem::canonical(path, error);
    if (!std::filesystem::exists(real.parent_path() / "tusk", error)) return path;
  }
  return "";
}

bool IsFileShell(const Command& command) {
  return command.name == "dfs" || command.name == "fs";
}

// Without a note, a beginner would only learn that some port refuses connections, or would take local
// files for those of HDFS.
void NoteIfNoClusterRuns(const Command& command, Invocation* invocation) {
  const bool needs_none = command.run == &RunPythonCommand || command.run == &RunClassPath ||
                          std::ranges::count(invocation->args, "local") > 0;
  if (!command.reads_configuration || needs_none) return;
  const char* const program = invocation->program.c_str();
  if (IsFileShell(command) && !invocation->conf.IsSet(keys::kDefaultFs.name) &&
      ::isatty(STDERR_FILENO) == 1) {
    std::fprintf(
        stderr,
        "%s: no cluster is configured, so paths are local; `tusk cluster start` starts one\n",
        program);
  }
  if (!invocation->conf_is_default ||
      invocation->conf.Get(keys::kDefaultFs).value_or("").starts_with("file:"))
    return;
  const std::string cluster = ClusterOfConfDir(invocation->conf_dir);
  if (cluster.empty() || LocalCluster::AnyRuns(cluster, "dfs")) return;
  const std::string lab = LastLab();
  const std::string resume = lab.empty() ? "" : " (`tusk lab " + lab + "` resumes the lab)";
  std::fprintf(stderr,
               "%s: your cluster is stopped: run `tusk cluster start`%s, or add `-fs local -jt "
               "local` to work on local files\n",
               program, resume.c_str());
  invocation->conf.Set("ipc.client.connect.max.retries", "0");
  invocation->conf.Set("dfs.client.failover.max.attempts", "0");
}

// After a failure, names the script that starts a master which is down.
void NoteStoppedMaster(const Command& command, const Invocation& invocation) {
  if (!command.reads_configuration || !invocation.conf_is_default) return;
  const std::string cluster = ClusterOfConfDir(invocation.conf_dir);
  const char* const program = invocation.program.c_str();
  if (cluster.empty()) {
    const bool is_local =
        invocation.conf.Get(keys::kDefaultFs).value_or("").starts_with("hdfs://localhost");
    if (is_local && !LocalCluster::AnyRuns(OwnClusterDir()) &&
        !SiteDaemons::AnyRuns(invocation.conf_dir, {"namenode"}))
      std::fprintf(stderr, "%s: if HDFS is stopped, run start-dfs.sh\n", program);
  } else if (!IsFileShell(command) && LocalCluster::AnyRuns(cluster, "dfs") &&
             !LocalCluster::AnyRuns(cluster, "yarn")) {
    std::fprintf(stderr, "%s: YARN is stopped; start-yarn.sh starts it\n", program);
  }
}

// The command that the first one or two words name; takes them from `args`.
const Command* TakeCommand(const CommandTable& table, const Caller& caller,
                           std::vector<std::string>* args) {
  const std::string prefix = caller.group.empty() ? "" : caller.group + " ";
  size_t words = 0;
  const Command* command = nullptr;
  if (args->size() >= 2 && prefix.empty()) {
    command = table.Find((*args)[0] + " " + (*args)[1]);
    words = 2;
  }
  if (command == nullptr) {
    command = table.Find(prefix + (*args)[0]);
    words = 1;
  }
  if (command != nullptr) args->erase(args->begin(), args->begin() + static_cast<ptrdiff_t>(words));
  return command;
}

int RunCommand(const Command& command, const Caller& caller, Invocation invocation) {
  const std::string_view name =
      caller.group.empty() ? command.name : command.name.substr(caller.group.size() + 1);
  if (caller.name != name) invocation.program += " " + std::string(name);
  auto conf = command.reads_configuration ? Configuration::LoadDefault(invocation.conf_dir)
                                          : Configuration();
  Status status = conf.status();
  if (status.ok()) {
    invocation.conf = *std::move(conf);
    if (command.reads_configuration || command.name == "doctor")
      UsePendingSiteEdits(ClusterOfConfDir(invocation.conf_dir), caller.name, &invocation.conf);
    if (command.generic_options) {
      status = TakeGenericOptions(&invocation.args, &invocation.conf);
    }
  }
  if (!status.ok()) {
    std::fprintf(stderr, "%s: %s\n", invocation.program.c_str(), status.message().c_str());
    return kExitError;
  }
  // Commands that take their options themselves have not got all keys yet.
  if (command.generic_options) {
    for (const std::string& key : invocation.conf.UnknownTuskKeys()) {
      std::fprintf(stderr, "%s: warning: unknown key %s\n", caller.name.c_str(), key.c_str());
    }
    for (const std::string& warning : invocation.conf.warnings())
      std::fprintf(stderr, "%s: warning: %s\n", caller.name.c_str(), warning.c_str());
  }
  InitCommandLogging(caller.name);
  NoteIfNoClusterRuns(command, &invocation);
  AdministerAsOwner(command.name, &invocation);
  if (command.name == "yarn rmadmin") TakeQueueFile(ClusterOfConfDir(invocation.conf_dir));
  const int code = command.run(invocation);
  if (code != kExitOk) NoteStoppedMaster(command, invocation);
  // What could not be written (a full disk behind a redirection) must not pass for success.
  if (std::fflush(stdout) != 0 && code == kExitOk) {
    std::fprintf(stderr, "%s: writing the output failed: %s\n", invocation.program.c_str(),
                 std::strerror(errno));
    return kExitError;
  }
  return code;
}

int Dispatch(const CommandTable& table, const Caller& caller, Invocation invocation) {
  const std::string first = invocation.args.front();
  if (std::ranges::count(kDaemonKinds, first) > 0) {
    invocation.program += " " + first;
    return RunDaemonProgram(invocation);
  }
  if (const Command* const command = TakeCommand(table, caller, &invocation.args)) {
    return RunCommand(*command, caller, std::move(invocation));
  }
  if (caller.name != "tusk" && MayNameJavaClass(first)) return RunJavaClass(invocation);
  std::fprintf(stderr, "%s: unknown command %s; `%s help` lists all\n", caller.name.c_str(),
               first.c_str(), caller.name.c_str());
  return kExitUsage;
}

// Commands start processes in other folders, which must find the same token file.
void MakeTokenFileAbsolute() {
  const char* const path = std::getenv("HADOOP_TOKEN_FILE_LOCATION");
  if (path == nullptr || *path == '\0') return;
  std::error_code error;
  const std::filesystem::path absolute = std::filesystem::absolute(path, error);
  if (!error) ::setenv("HADOOP_TOKEN_FILE_LOCATION", absolute.c_str(), 1);
}

int Main(int argc, char** argv) {
  MakeTokenFileAbsolute();
  const Caller caller = CalledAs(argv[0]);
  std::vector<std::string> words(argv + 1, argv + argc);
  // Tusk's scripts do not hide a program that the user has already, unless they are called by their path.
  if (!caller.words.empty() && caller.name == argv[0]) {
    if (const std::string foreign = ForeignProgram(caller.name); !foreign.empty()) {
      words.insert(words.begin(), foreign);
      return Fail(caller.name, ExecCommand(words));
    }
  }
  const bool begins_with_config = words.size() >= 2 && words.front() == "--config";
  words.insert(words.begin() + (begins_with_config ? 2 : 0), caller.words.begin(),
               caller.words.end());
  std::string config_dir;
  std::string daemon_action;
  bool version = false;
  const Syntax syntax{
      .options = {Option::Text("--config", &config_dir), Option::Text("--daemon", &daemon_action),
                  Option::Flag("--version", &version)},
      .max_arguments = Syntax::kRestOfLine};
  const StatusOr<CommandLine> line = ParseCommandLine(words, syntax);
  std::vector<std::string> args = line.ok() ? line->arguments : std::vector<std::string>();
  if (version || (!args.empty() && args[0] == "version")) {
    // Programs that look for Hadoop's version read it off the first line.
    if (caller.name != "tusk") std::printf("Hadoop %s\n", kHadoopVersion);
    std::printf("Tusk %s\n", InstalledVersion().c_str());
    return kExitOk;
  }
  if (!line.ok()) return UsageError(caller.name, line.status().message());
  CommandTable table;
  AddAllCommands(&table);
  if (daemon_action.empty() && (args.empty() || args[0] == "help")) {
    const bool asked = line->help || !args.empty();
    std::fputs(HelpText(table, caller.name, caller.group).c_str(), asked ? stdout : stderr);
    return asked ? kExitOk : kExitUsage;
  }
  const ConfFolder folder = FindConfFolder(config_dir);
  Invocation invocation{.program = caller.name,
                        .args = std::move(args),
                        .conf_dir = folder.path,
                        .conf_is_default = folder.is_default,
                        .conf_is_option = !config_dir.empty()};
  if (daemon_action.empty()) return Dispatch(table, caller, std::move(invocation));
  InitCommandLogging(caller.name);
  return RunDaemonAction(daemon_action, invocation);
}

}  // namespace
}  // namespace tusk::cli

int main(int argc, char** argv) {
  try {
    return tusk::cli::Main(argc, argv);
  } catch (const std::system_error& error) {  // of a thread that could not be made
    std::fprintf(stderr, "tusk: %s\n", tusk::NoThreadError(error).message().c_str());
    return tusk::cli::kExitError;
  }
}
