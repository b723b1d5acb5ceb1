// What a local cluster consists of: its options, its ports, its daemons, its folders.
//
// On disk, below the cluster's folder:
//   cluster.xml                 the options of `start`, for the next one
//   conf/                       site files for daemons and for any Hadoop client, rack table,
//   secret run/                        DAEMON.pid (pid, start time), dn_ADDRESS.sock, cluster.lock
//   logs/                       DAEMON.log
//   namenode/                   image and edits; of the second NameNode: namenode2/
//   journalN/                   the edits of both pairs of masters, with --ha
//   resourcemanager/            the state of a single ResourceManager
//   workers/ADDRESS/            data/, local/, container-logs/
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/net/host_port.h"

namespace tusk::cli {

struct ClusterOptions {
  std::string dir;  // absolute
  int workers = 3;
  // The first so many share the machine's memory for containers: those of the last start of the
  // whole cluster. Workers that came while these ran get kLateWorkerMemoryMb each. 0: all share.
  int sharing = 0;
  int racks = 1;
  int base_port = 0;                                           // 0: Hadoop's default ports
  bool ha = false;                                             // two NameNodes, three JournalNodes
  std::vector<std::pair<std::string, std::string>> overrides;  // of -D, in order
  // Two ResourceManagers. A start of the whole cluster sets it for `ha`; one that an earlier release
  // has started goes on with a single ResourceManager until then.
  bool resourcemanager_pair = false;
  // Moves the RPC port of the first NameNode, which clients then know as hdfs://localhost:PORT.
  int namenode_port = 0;
  // These two are only of the user's own cluster.
  std::map<std::string, std::string> site_edits;  // As the last start found them (site_edits.h).
  std::string sheet_user;                         // An administrator's name (sheet_user.h).
};

inline constexpr int kMaxWorkers = 200;
inline constexpr int kLateWorkerMemoryMb = 256;
inline constexpr int kPortsPerCluster = 64;

// Each service has an offset from --base-port (docs/operations/ports.md has the table).
enum class Service {
  kNameNodeRpc,
  kNameNodeLink,
  kNameNodeHttp,
  kSecondNameNodeRpc,
  kSecondNameNodeLink,
  kSecondNameNodeHttp,
  kFirstJournal,
  kSecondJournal,
  kThirdJournal,
  kFirstJournalHttp,
  kSecondJournalHttp,
  kThirdJournalHttp,
  kSchedulerRpc,
  kResourceManagerLink,
  kResourceManagerRpc,
  kResourceManagerAdmin,
  kResourceManagerHttp,
  kSecondSchedulerRpc,
  kSecondResourceManagerLink,
  kSecondResourceManagerRpc,
  kSecondResourceManagerAdmin,
  kSecondResourceManagerHttp,
  kHistoryHttp,
  kHistoryRpc,
  kDataTransfer,
  kDataNodeIpc,
  kDataNodeHttp,
  kDataNodeLink,
  kNodeManagerRpc,
  kNodeManagerHttp,
  kLocalFiles,
};

struct ResourceManagerServices {
  const char* id;
  Service rpc, scheduler, link, admin, http;
};
// One entry, or two for a pair.
std::vector<ResourceManagerServices> ResourceManagersOf(const ClusterOptions& options);

int PortOf(const ClusterOptions& options, Service service);
// "127.0.10.1" for the first.
std::string WorkerAddress(int worker);
// "/rack1" for the first worker, dealt out in turn.
std::string WorkerRack(const ClusterOptions& options, int worker);

inline constexpr const char* kMasterAddress = "127.0.0.1";
// Where there are two NameNodes: what clients call them together.
inline constexpr const char* kNameservice = "ns1";
// "hdfs://127.0.0.1:8020" or "hdfs://ns1".
std::string DefaultFs(const ClusterOptions& options);
// dfs.namenode.shared.edits.dir; empty with one NameNode.
std::string SharedEdits(const ClusterOptions& options);

// One process of the cluster.
struct DaemonSpec {
  std::string name;  // "namenode" or "namenode-nn1", "datanode-127.0.10.1"
  std::string
      kind;  // "journalnode", "namenode", "datanode", "resourcemanager", "historyserver", ...
  std::string program;  // "tusk-namenode"
  std::string address;
  struct Port {
    std::string what;
    int number = 0;
  };
  std::vector<Port> ports;
  std::vector<std::string> arguments;  // after --config DIR/conf
  std::string folder;                  // for what it keeps; empty: it keeps nothing
  // The cluster starts without it if its port is taken: somebody may have started it by hand.
  bool optional = false;

  // Whether a user means this daemon by `target`, which is a daemon's name, a worker's address,
  // a kind in the plural ("datanodes"), "dfs" or "yarn".
  bool IsMeantBy(const std::string& target) const;
};

// All daemons in the order in which they start. `with_yarn` false leaves the scheduler out.
std::vector<DaemonSpec> ClusterDaemons(const ClusterOptions& options, bool with_yarn);

// The daemons that `target` means. kNotFound if there are none.
StatusOr<std::vector<DaemonSpec>> FindDaemons(const ClusterOptions& options,
                                              const std::string& target);

// Returns `path` as a user has to type it into a shell.
std::string ShellWord(const std::string& path);

// Keys that differ from worker to worker and so cannot be set for all of them.
bool IsPerWorkerKey(const std::string& key);

struct ClusterPaths {
  explicit ClusterPaths(const std::string& dir)
      : options(dir + "/cluster.xml"),
        conf(dir + "/conf"),
        run(dir + "/run"),
        logs(dir + "/logs"),
        name_dir(dir + "/namenode"),
        second_name_dir(dir + "/namenode2"),
        journals(dir + "/journal"),
        resourcemanager(dir + "/resourcemanager"),
        workers(dir + "/workers"),
        secret(dir + "/conf/cluster.secret"),
        rack_table(dir + "/conf/topology.table"),
        gateway_table(dir + "/conf/gateway.table"),
        // _HOST stands for the DataNode's address.
        domain_socket(dir + "/run/dn__HOST.sock") {}

  std::string options, conf, run, logs, name_dir, second_name_dir;
  std::string journals;  // the number comes behind it
  std::string resourcemanager, workers, secret, rack_table, gateway_table, domain_socket;
};

}  // namespace tusk::cli
