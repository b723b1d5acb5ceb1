#include "cli/commands/dfsadmin/dfsadmin_command.h"

#include <netdb.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "cli/commands/dfsadmin/fetch_image.h"
#include "cli/commands/dfsadmin/recoveries.h"
#include "cli/commands/dfsadmin/refresh_nodes.h"
#include "cli/commands/dfsadmin/report.h"
#include "client/client_options.h"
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
  // Null: not supported yet.
  int (*run)(const Target& target, const std::vector<std::string>& words) = nullptr;
  bool goes_to_all = false;  // NameNodes of the nameservice, one after the other
  // Instead of `run`, for a command that finds its NameNodes by itself.
  int (*run_otherwise)(FileSystem* fs, const Configuration& conf,
                       const std::vector<std::string>& words) = nullptr;
};

int Complain(std::string_view command, const Status& error) {
  std::fflush(stdout);
  std::fprintf(stderr, "%s: %s\n", std::string(command).c_str(),
               error.message().substr(0, error.message().find('\n')).c_str());
  return kExitUsage;  // Hadoop's -1, whatever went wrong
}

int Usage(std::string_view name, std::string_view usage) {
  std::fprintf(stderr, "Usage: hdfs dfsadmin [-%s%s%s]\n", std::string(name).c_str(),
               usage.empty() ? "" : " ", std::string(usage).c_str());
  return kExitUsage;
}

// ---- report
// --------------------------------------------------------------------------------------

std::string ReverseName(const std::string& ip_address) {
  const StatusOr<SocketAddress> address = SocketAddress::Parse(ip_address, 0);
  if (!address.ok()) return "";
  char name[NI_MAXHOST];
  const int failed =
      getnameinfo(address->raw(), address->size(), name, sizeof(name), nullptr, 0, 0);
  return failed == 0 ? name : ip_address;  // as Java, also while no name server answers
}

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

int RunReport(const Target& target, const std::vector<std::string>& words);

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
  return Status::Ok();
}

int RunSafeMode(const Target& target, const std::vector<std::string>& words);

int RunRefreshNodes(FileSystem* fs, const Configuration& conf,
                    const std::vector<std::string>& words);

constexpr std::string_view kGiveUpUsage = "<datanode_host[:port] | path>...";

int RunGiveUp(FileSystem* /*fs*/, const Configuration& conf,
              const std::vector<std::string>& words) {
  if (words.empty()) return Usage("giveUp", kGiveUpUsage);
  int code = kExitOk;
  for (const std::string& name : words) {
    if (const Status done = GiveUp(conf, name); !done.ok()) code = Complain("giveUp", done);
  }
  return code;
}

int RunFetchImage(FileSystem* fs, const Configuration& conf,
                  const std::vector<std::string>& words) {
  if (words.size() != 1) return Usage("fetchImage", "<local directory>");
  const StatusOr<std::string> file = FetchImage(fs, conf, words[0]);
  if (!file.ok()) return Complain("fetchImage", file.status());
  std::printf("%s\n", file->c_str());
  return kExitOk;
}

// ---- the table
// -----------------------------------------------------------------------------------

constexpr AdminCommand kAdminCommands[] = {
    {"report",
     "[-live] [-dead] [-decommissioning] [-enteringmaintenance] [-inmaintenance] [-slownodes]",
     &RunReport},
    {"safemode", "<enter | leave | get | wait | forceExit>", &RunSafeMode, /*goes_to_all=*/true},
    {"saveNamespace", "[-beforeShutdown]"},
    {"rollEdits", ""},
    {"restoreFailedStorage", "true|false|check"},
    {"refreshNodes", "", nullptr, /*goes_to_all=*/false, &RunRefreshNodes},
    {"setQuota", "<quota> <dirname>...<dirname>"},
    {"clrQuota", "<dirname>...<dirname>"},
    {"setSpaceQuota", "<quota> [-storageType <storagetype>] <dirname>...<dirname>"},
    {"clrSpaceQuota", "[-storageType <storagetype>] <dirname>...<dirname>"},
    {"finalizeUpgrade", ""},
    {"rollingUpgrade", "[<query|prepare|finalize>]"},
    {"upgrade", "<query | finalize>"},
    {"refreshServiceAcl", ""},
    {"refreshUserToGroupsMappings", ""},
    {"refreshSuperUserGroupsConfiguration", ""},
    {"refreshCallQueue", ""},
    {"refresh", "<host:ipc_port> <key> [arg1..argn"},
    {"reconfig", "<namenode|datanode> <host:ipc_port|livenodes> <start|status|properties>"},
    {"printTopology", ""},
    {"refreshNamenodes", "datanode_host:ipc_port"},
    {"getVolumeReport", "datanode_host:ipc_port"},
    {"deleteBlockPool", "datanode_host:ipc_port blockpoolId [force]"},
    {"setBalancerBandwidth", "<bandwidth in bytes per second>"},
    {"getBalancerBandwidth", "<datanode_host:ipc_port>"},
    {"fetchImage", "<local directory>", nullptr, /*goes_to_all=*/false, &RunFetchImage},
    {"allowSnapshot", "<snapshotDir>"},
    {"disallowSnapshot", "<snapshotDir>"},
    {"provisionSnapshotTrash", "<snapshotDir> [-all]"},
    {"shutdownDatanode", "<datanode_host:ipc_port> [upgrade]"},
    {"evictWriters", "<datanode_host:ipc_port>"},
    {"getDatanodeInfo", "<datanode_host:ipc_port>"},
    {"metasave", "filename"},
    {"triggerBlockReport",
     "[-incremental] <datanode_host:ipc_port> [-namenode <namenode_host:ipc_port>]"},
    {"listOpenFiles", "[-blockingDecommission] [-path <path>]"},
    {"giveUp", kGiveUpUsage, nullptr, /*goes_to_all=*/false, &RunGiveUp},
    {"help", "[cmd]"},
};

// As a complaint on standard error it is Hadoop's text, without Tusk's own command.
void PrintAllUsage(std::FILE* out) {
  std::fprintf(out,
               "Usage: hdfs dfsadmin\n"
               "Note: Administrative commands can only be run as the HDFS superuser.\n");
  for (const AdminCommand& command : kAdminCommands) {
    if (out == stderr && command.run_otherwise == &RunGiveUp) continue;
    std::fprintf(out, "\t[-%s%s%s]\n", std::string(command.name).c_str(),
                 command.usage.empty() ? "" : " ", std::string(command.usage).c_str());
  }
  std::fputs(GenericOptionsText(), out);
}

int RunReport(const Target& target, const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    const bool known = word == kSlow || std::any_of(std::begin(kSections), std::end(kSections),
                                                    [&](const ReportSection& section) {
                                                      return section.option == word;
                                                    });
    if (!known) return Usage(kAdminCommands[0].name, kAdminCommands[0].usage);
  }
  const Status printed = PrintReport(target.namenode, words);
  return printed.ok() ? kExitOk : Complain("report", printed);
}

int RunSafeMode(const Target& target, const std::vector<std::string>& words) {
  constexpr std::string_view kWords[] = {"enter", "leave", "get", "wait", "forceExit"};
  if (words.size() != 1 ||
      std::find(std::begin(kWords), std::end(kWords), words[0]) == std::end(kWords)) {
    return Usage("safemode", "enter | leave | get | wait | forceExit");
  }
  const Status changed = ChangeSafeMode(target, words[0]);
  return changed.ok() ? kExitOk : Complain("safemode", changed);
}

// The NameNodes of the nameservice that `uri` names; none when it names a single one.
StatusOr<std::vector<RpcAddress>> AllNamenodes(const Configuration& conf, const std::string& uri) {
  ASSIGN_OR_RETURN(const UriParts parts, ParseUri(uri));
  ASSIGN_OR_RETURN(std::vector<RpcAddress> all, client::NameNodesOf(conf, parts.authority));
  if (all.size() < 2) all.clear();
  return all;
}

// "master1/10.0.0.1:8020", as Java prints an address.
std::string AddressText(const RpcAddress& namenode) {
  const auto addresses = Resolve(namenode);
  if (!addresses.ok() || addresses->empty()) return namenode.ToString();
  const std::string ip = addresses->front().host();
  const std::string name = ip == namenode.host ? ReverseName(ip) : namenode.host;
  return name + "/" + ip + ":" + std::to_string(namenode.port);
}

// Goes on when one fails; then the command has failed.
int RunOnAll(const AdminCommand& command, const Configuration& conf,
             const std::vector<RpcAddress>& namenodes, const std::vector<std::string>& words) {
  int worst = kExitOk;
  for (const RpcAddress& namenode : namenodes) {
    const auto fs = FileSystem::Connect(conf, {.uri = "hdfs://" + namenode.ToString()});
    const int code = fs.ok() ? command.run({(*fs)->protocol(), AddressText(namenode)}, words)
                             : Complain(command.name, fs.status());
    if (code != kExitOk) worst = code;
  }
  return worst;
}

int RunRefreshNodes(FileSystem* fs, const Configuration& conf,
                    const std::vector<std::string>& words) {
  if (!words.empty()) return Usage("refreshNodes", "");
  const auto all = AllNamenodes(conf, fs->uri());
  if (!all.ok()) return Complain("refreshNodes", all.status());
  std::vector<std::shared_ptr<FileSystem>> connections;
  std::vector<NamenodeToRefresh> namenodes;
  if (all->empty()) namenodes.push_back({fs->protocol(), ""});
  for (const RpcAddress& namenode : *all) {
    const auto one = FileSystem::Connect(conf, {.uri = "hdfs://" + namenode.ToString()});
    if (!one.ok()) return Complain("refreshNodes", one.status());
    connections.push_back(*one);
    namenodes.push_back({(*one)->protocol(), AddressText(namenode)});
  }
  return RefreshNodes(namenodes) ? kExitOk : kExitUsage;
}

// Only an active NameNode releases replicas that are held back, and during a failover each may have
// been a standby when it was told. A checked call goes to the active one, and waits until there is one.
int ReleaseAtActive(ClientProtocol* nameservice) {
  const Status released =
      nameservice->SetSafeMode(SafeModeAction::kForceExit, /*checked=*/true).status();
  return released.ok() ? kExitOk : Complain("safemode", released);
}

int RunDfsAdmin(Invocation& invocation) {
  if (invocation.args.empty()) {
    PrintAllUsage(stderr);
    return kExitUsage;
  }
  const std::string word = invocation.args[0];
  if (word == "-help") {
    PrintAllUsage(stdout);
    return kExitOk;
  }
  const auto* command = std::find_if(
      std::begin(kAdminCommands), std::end(kAdminCommands),
      [&](const AdminCommand& known) { return word == "-" + std::string(known.name); });
  if (command == std::end(kAdminCommands)) {
    std::fprintf(stderr, "%s: Unknown command\n",
                 word.substr(word.starts_with("-") ? 1 : 0).c_str());
    PrintAllUsage(stderr);
    return kExitUsage;
  }
  if (command->run == nullptr && command->run_otherwise == nullptr) {
    return Complain(command->name,
                    UnimplementedError("the command " + word + " is not supported yet"));
  }
  const StatusOr<std::shared_ptr<FileSystem>> fs = FileSystem::Connect(invocation.conf);
  if (!fs.ok()) return Complain(command->name, fs.status());
  if ((*fs)->protocol() == nullptr) {
    return Complain(command->name, InvalidArgumentError("FileSystem " + (*fs)->uri() +
                                                        " is not an HDFS file system"));
  }
  const std::vector<std::string> words(invocation.args.begin() + 1, invocation.args.end());
  if (command->run == nullptr) return command->run_otherwise(fs->get(), invocation.conf, words);
  if (command->goes_to_all) {
    const auto all = AllNamenodes(invocation.conf, (*fs)->uri());
    if (!all.ok()) return Complain(command->name, all.status());
    if (!all->empty()) {
      const int code = RunOnAll(*command, invocation.conf, *all, words);
      const bool releases =
          command->run == &RunSafeMode && words == std::vector<std::string>{"forceExit"};
      const int released = releases ? ReleaseAtActive((*fs)->protocol()) : kExitOk;
      return code != kExitOk ? code : released;
    }
  }
  return command->run({(*fs)->protocol(), ""}, words);
}

}  // namespace

void AddDfsAdminCommands(CommandTable* table) {
  table->Add({"dfsadmin", "reports on the DFS and its safe mode", &RunDfsAdmin});
}

}  // namespace tusk::cli
