#include "cli/commands/dfsadmin/dfsadmin_command.h"

#include <algorithm>
#include <cstdio>
#include <thread>

#include "cli/admin_connection.h"
#include "cli/commands/dfsadmin/admin_commands.h"
#include "cli/commands/dfsadmin/fetch_image.h"
#include "cli/commands/dfsadmin/recoveries.h"
#include "cli/commands/dfsadmin/refresh_nodes.h"
#include "cli/commands/dfsadmin/report.h"
#include "client/file_system.h"
#include "common/base/clock.h"
#include "common/net/host_port.h"

namespace tusk::cli {
namespace {

constexpr Duration kSafeModePoll = std::chrono::milliseconds(500);

// Whom a command goes to.
struct Target {
  ClientProtocol* namenode;
  std::string address;  // empty: whichever is active
};

struct AdminCommand {
  std::string_view name;
  std::string_view usage;
  int (*run)(const AdminCall& call) = nullptr;
  // How many words may follow its name.
  size_t least = 0;
  size_t most = 0;
  // Where Hadoop's usage of this command alone is not that of its list.
  std::string_view own_usage = "";
};

// ---- report
// --------------------------------------------------------------------------------------

struct ReportSection {
  std::string_view option;
  const char* title;
  DatanodeReportType type;
};

constexpr ReportSection kSections[] = {
    {"-live", "Live datanodes", DatanodeReportType::kLive},
    {"-dead", "Dead datanodes", DatanodeReportType::kDead},
    {"-decommissioning", "Decommissioning datanodes", DatanodeReportType::kDecommissioning},
    {"-enteringmaintenance", "Entering maintenance datanodes",
     DatanodeReportType::kEnteringMaintenance},
    {"-inmaintenance", "In maintenance datanodes", DatanodeReportType::kInMaintenance},
};
constexpr std::string_view kSlow = "-slownodes";

// Those asked for are shown even when empty.
void PrintNodes(const char* title, const std::vector<DatanodeInfo>& nodes, bool asked_for) {
  if (nodes.empty() && !asked_for) return;
  std::printf("%s (%zu):\n\n", title, nodes.size());
  for (const DatanodeInfo& node : nodes) {
    std::printf("%s\n\n", DatanodeText(node, ReverseName(node.id.ip_addr)).c_str());
  }
}

Status PrintReport(ClientProtocol* namenode, const std::vector<std::string>& wanted) {
  ASSIGN_OR_RETURN(const FsStats space, namenode->GetFsStats());
  ASSIGN_OR_RETURN(const bool safe_mode, namenode->SetSafeMode(SafeModeAction::kGet, false));
  ASSIGN_OR_RETURN(const FsStats replicated, namenode->GetReplicatedBlockStats());
  ASSIGN_OR_RETURN(const FsStats ec, namenode->GetEcBlockGroupStats());
  if (safe_mode) std::printf("Safe mode is ON\n");
  std::fputs(HeldBackText(space.blocks_in_future).c_str(), stdout);
  std::printf("%s\n-------------------------------------------------\n",
              SummaryText(space, replicated, ec).c_str());
  const auto is_wanted = [&](std::string_view option) {
    return std::find(wanted.begin(), wanted.end(), option) != wanted.end();
  };
  for (const ReportSection& section : kSections) {
    if (!wanted.empty() && !is_wanted(section.option)) continue;
    ASSIGN_OR_RETURN(const std::vector<DatanodeInfo> nodes,
                     namenode->GetDatanodeReport(section.type));
    PrintNodes(section.title, nodes, is_wanted(section.option));
  }
  if (wanted.empty() || is_wanted(kSlow)) {
    ASSIGN_OR_RETURN(const std::vector<DatanodeInfo> nodes, namenode->GetSlowDatanodeReport());
    PrintNodes("Slow datanodes", nodes, is_wanted(kSlow));
  }
  return Status::Ok();
}

int RunReport(const AdminCall& call) {
  for (const std::string& word : call.words) {
    if (word != kSlow &&
        std::ranges::find(kSections, word, &ReportSection::option) == std::end(kSections)) {
      return AdminUsage(call.name);
    }
  }
  const auto fs = ConnectHdfs(call.conf);
  const Status printed = fs.ok() ? PrintReport((*fs)->protocol(), call.words) : fs.status();
  return printed.ok() ? kExitOk : Complain(call.name, printed);
}

// ---- safe mode
// -----------------------------------------------------------------------------------

Status ChangeSafeMode(const Target& target, const std::string& word) {
  ClientProtocol* const namenode = target.namenode;
  SafeModeAction action = SafeModeAction::kGet;
  if (word == "enter") action = SafeModeAction::kEnter;
  if (word == "leave") action = SafeModeAction::kLeave;
  if (word == "forceExit") action = SafeModeAction::kForceExit;
  ASSIGN_OR_RETURN(bool on, namenode->SetSafeMode(action, false));
  while (word == "wait" && on) {
    std::this_thread::sleep_for(kSafeModePoll);
    ASSIGN_OR_RETURN(on, namenode->SetSafeMode(SafeModeAction::kGet, false));
  }
  std::printf("Safe mode is %s%s%s\n", on ? "ON" : "OFF", target.address.empty() ? "" : " in ",
              target.address.c_str());
  if (on && word == "leave")
    std::fputs("safemode: it cannot be left yet; `tusk doctor` says why\n", stderr);
  return Status::Ok();
}

// It goes to every NameNode of the nameservice, and on when one fails.
int RunSafeMode(const AdminCall& call) {
  constexpr std::string_view kWords[] = {"enter", "leave", "get", "wait", "forceExit"};
  const std::string& word = call.words[0];
  if (std::ranges::find(kWords, word) == std::end(kWords)) return AdminUsage(call.name);
  const auto fs = ConnectHdfs(call.conf);
  if (!fs.ok()) return Complain(call.name, fs.status());
  const auto all = AllNamenodes(call.conf, (*fs)->uri());
  if (!all.ok()) return Complain(call.name, all.status());
  int code = kExitOk;
  const auto note = [&](const Status& done) {
    if (!done.ok()) code = Complain(call.name, done);
  };
  if (all->empty()) note(ChangeSafeMode({(*fs)->protocol(), ""}, word));
  for (const HostPort& namenode : *all) {
    const auto one = ConnectHdfs(call.conf, "hdfs://" + namenode.ToString());
    note(one.ok() ? ChangeSafeMode({(*one)->protocol(), AddressText(namenode)}, word)
                  : one.status());
  }
  // Only an active NameNode releases replicas that are held back, and during a failover each may have
  // been a standby when it was told. A checked call goes to the active one, and waits until there is one.
  if (!all->empty() && word == "forceExit") {
    note((*fs)->protocol()->SetSafeMode(SafeModeAction::kForceExit, /*checked=*/true).status());
  }
  return code;
}

int RunRefreshNodes(const AdminCall& call) {
  const auto fs = ConnectHdfs(call.conf);
  if (!fs.ok()) return Complain(call.name, fs.status());
  const auto all = AllNamenodes(call.conf, (*fs)->uri());
  if (!all.ok()) return Complain(call.name, all.status());
  std::vector<std::shared_ptr<FileSystem>> connections;
  std::vector<NamenodeToRefresh> namenodes;
  if (all->empty()) namenodes.push_back({(*fs)->protocol(), ""});
  for (const HostPort& namenode : *all) {
    const auto one = ConnectHdfs(call.conf, "hdfs://" + namenode.ToString());
    if (!one.ok()) return Complain(call.name, one.status());
    connections.push_back(*one);
    namenodes.push_back({(*one)->protocol(), AddressText(namenode)});
  }
  return RefreshNodes(namenodes) ? kExitOk : kExitUsage;
}

int RunGiveUp(const AdminCall& call) {
  int code = kExitOk;
  for (const std::string& name : call.words) {
    if (const Status done = GiveUp(call.conf, name); !done.ok()) code = Complain(call.name, done);
  }
  return code;
}

int RunFetchImage(const AdminCall& call) {
  const auto fs = ConnectHdfs(call.conf);
  if (!fs.ok()) return Complain(call.name, fs.status());
  const StatusOr<std::string> file = FetchImage(fs->get(), call.conf, call.words[0]);
  if (!file.ok()) return Complain(call.name, file.status());
  std::printf("%s\n", file->c_str());
  return kExitOk;
}

int RunAdminHelp(const AdminCall& call);

// ---- the table
// -----------------------------------------------------------------------------------

constexpr size_t kMany = SIZE_MAX;

constexpr AdminCommand kAdminCommands[] = {
    {"report",
     "[-live] [-dead] [-decommissioning] [-enteringmaintenance] [-inmaintenance] [-slownodes]",
     &RunReport, 0, kMany},
    {"safemode", "<enter | leave | get | wait | forceExit>", &RunSafeMode, 1, 1,
     "enter | leave | get | wait | forceExit"},
    {"saveNamespace", "[-beforeShutdown]", &RunSaveNamespace, 0, 1},
    {"rollEdits", "", &RunRollEdits},
    {"restoreFailedStorage", "true|false|check", &RunRestoreFailedStorage, 1, 1,
     "true|false|check "},
    {"refreshNodes", "", &RunRefreshNodes},
    {"setQuota", "<quota> <dirname>...<dirname>", &RunQuota, 0, kMany},
    {"clrQuota", "<dirname>...<dirname>", &RunQuota, 0, kMany},
    {"setSpaceQuota", "<quota> [-storageType <storagetype>] <dirname>...<dirname>", &RunQuota, 0,
     kMany},
    {"clrSpaceQuota", "[-storageType <storagetype>] <dirname>...<dirname>", &RunQuota, 0, kMany},
    {"finalizeUpgrade", "", &RunUpgrade},
    {"rollingUpgrade", "[<query|prepare|finalize>]", &RunRollingUpgrade, 0, 1},
    {"upgrade", "<query | finalize>", &RunUpgrade, 1, 1, "query | finalize"},
    {"refreshServiceAcl", "", &RunRefreshSetting},
    {"refreshUserToGroupsMappings", "", &RunRefreshSetting},
    {"refreshSuperUserGroupsConfiguration", "", &RunRefreshSetting},
    {"refreshCallQueue", "", &RunRefreshSetting},
    {"refresh", "<host:ipc_port> <key> [arg1..argn", &RunRefreshByName, 2, kMany,
     "<hostname:ipc_port> <resource_identifier> [arg1..argn"},
    {"reconfig", "<namenode|datanode> <host:ipc_port|livenodes> <start|status|properties>",
     &RunReconfig, 3, 3},
    {"printTopology", "", &RunPrintTopology},
    {"refreshNamenodes", "datanode_host:ipc_port", &RunOnDatanode, 1, 1, "datanode-host:ipc_port"},
    {"getVolumeReport", "datanode_host:ipc_port", &RunOnDatanode, 1, 1, "datanode-host:ipc_port"},
    {"deleteBlockPool", "datanode_host:ipc_port blockpoolId [force]", &RunOnDatanode, 2, 3,
     "datanode-host:ipc_port blockpoolId [force]"},
    {"setBalancerBandwidth", "<bandwidth in bytes per second>", &RunSetBalancerBandwidth, 1, 1},
    {"getBalancerBandwidth", "<datanode_host:ipc_port>", &RunOnDatanode, 1, 1},
    {"fetchImage", "<local directory>", &RunFetchImage, 1, 1},
    {"allowSnapshot", "<snapshotDir>", &RunAllowSnapshot, 1, 1},
    {"disallowSnapshot", "<snapshotDir>", &RunAllowSnapshot, 1, 1},
    {"provisionSnapshotTrash", "<snapshotDir> [-all]", &RunProvisionSnapshotTrash, 1, 1},
    {"shutdownDatanode", "<datanode_host:ipc_port> [upgrade]", &RunOnDatanode, 1, 2},
    {"evictWriters", "<datanode_host:ipc_port>", &RunOnDatanode, 1, 1},
    {"getDatanodeInfo", "<datanode_host:ipc_port>", &RunOnDatanode, 1, 1},
    {"metasave", "filename", &RunMetaSave, 1, 1},
    {"triggerBlockReport",
     "[-incremental] <datanode_host:ipc_port> [-namenode <namenode_host:ipc_port>]",
     &RunTriggerBlockReport, 1, 4},
    {"listOpenFiles", "[-blockingDecommission] [-path <path>]", &RunListOpenFiles, 0, 3},
    {"giveUp", "<datanode_host[:port] | path>...", &RunGiveUp, 1, kMany},
    {"events", "[-after <txid>] [-follow]", &RunEvents, 0, 3},
    {"help", "[cmd]", &RunAdminHelp, 0, kMany},
};

// As a complaint on standard error it is Hadoop's text, without Tusk's own commands.
void PrintAllUsage(std::FILE* out) {
  std::fprintf(out,
               "Usage: hdfs dfsadmin\n"
               "Note: Administrative commands can only be run as the HDFS superuser.\n");
  for (const AdminCommand& command : kAdminCommands) {
    if (out == stderr && (command.run == &RunGiveUp || command.run == &RunEvents)) continue;
    std::fprintf(out, "\t[-%s%s%s]\n", std::string(command.name).c_str(),
                 command.usage.empty() ? "" : " ", std::string(command.usage).c_str());
  }
  std::fputs(GenericOptionsText(), out);
}

int RunAdminHelp(const AdminCall& /*call*/) {
  PrintAllUsage(stdout);
  return kExitOk;
}

int RunDfsAdmin(Invocation& invocation) {
  if (invocation.args.empty()) {
    PrintAllUsage(stderr);
    return kExitUsage;
  }
  const std::string word = invocation.args[0];
  const auto* command = std::find_if(
      std::begin(kAdminCommands), std::end(kAdminCommands),
      [&](const AdminCommand& known) { return word == "-" + std::string(known.name); });
  if (command == std::end(kAdminCommands)) {
    std::fprintf(stderr, "%s: Unknown command\n",
                 word.substr(word.starts_with("-") ? 1 : 0).c_str());
    PrintAllUsage(stderr);
    return kExitUsage;
  }
  const AdminCall call{invocation.conf,
                       word.substr(1),
                       {invocation.args.begin() + 1, invocation.args.end()},
                       invocation.working_directory};
  const size_t words = call.words.size();
  return words < command->least || words > command->most ? AdminUsage(call.name)
                                                         : command->run(call);
}

}  // namespace

int Complain(std::string_view command, const Status& error) {
  std::fflush(stdout);
  std::fprintf(stderr, "%s: %s\n", std::string(command).c_str(),
               error.message().substr(0, error.message().find('\n')).c_str());
  return kExitUsage;
}

int AdminUsage(std::string_view command, const Status& mistake) {
  if (!mistake.ok()) Complain(command, mistake);
  const auto* const known = std::ranges::find(kAdminCommands, command, &AdminCommand::name);
  const std::string usage(known->own_usage.empty() ? known->usage : known->own_usage);
  std::fprintf(stderr, "Usage: hdfs dfsadmin [-%s%s%s]\n", std::string(command).c_str(),
               usage.empty() ? "" : " ", usage.c_str());
  return kExitUsage;
}

void AddDfsAdminCommands(CommandTable* table) {
  table->Add({"dfsadmin", "reports on the DFS and administers it", &RunDfsAdmin});
}

}  // namespace tusk::cli
