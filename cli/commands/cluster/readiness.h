// Whether a cluster's masters answer, who has registered, and whether the DFS takes a write.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/cluster/cluster.h"
#include "common/base/status.h"
#include "common/config/configuration.h"
#include "common/rpc/client.h"
#include "yarnlite/client/yarn_client.h"

namespace tusk::cli {

class ClusterProbe {
 public:
  explicit ClusterProbe(const ClusterOptions& options) : options_(options) {}

  // Ok when all stand; else what is still missing ("2 of 3 DataNodes have registered"). A worker in
  // `fresh` counts only once it was heard of after `since_ms` (wall clock): the master may not have
  // noticed yet that the one before it is gone.
  Status CheckDataNodes(const std::set<std::string>& fresh, int64_t since_ms);
  Status CheckNodeManagers(const std::set<std::string>& fresh, int64_t since_ms);
  // With two NameNodes: whether the JournalNodes listen, and whether each NameNode is active or could
  // be.
  Status CheckJournals() const;
  Status CheckStandby() const;
  // Whether a master of a pair is active. Returns nothing for other daemons and for a silent one.
  std::optional<bool> IsActive(const DaemonSpec& daemon) const;
  // Whether a secure ResourceManager has fetched the registry, without which it accepts no user's token.
  Status CheckUsersTokens();
  // Writes a small file and deletes it.
  Status CheckWrite();
  // Creates /user/NAME for the user who runs the cluster, and with it a /tmp for everybody.
  Status MakeUsualDirectories();
  // In secure mode, jobs refuse staging folders that another user has made.
  Status MakeStagingDirectory();

  StatusOr<ClusterStatus::Dfs> AskDfs();
  StatusOr<int> CountNodeManagers();
  // Kills the applications that have not ended, and returns their number.
  StatusOr<int> KillApplications();

 private:
  StatusOr<RpcIdentity> OwnIdentity() const;
  StatusOr<std::unique_ptr<yarnlite::YarnClient>> ConnectToYarn();
  StatusOr<std::unique_ptr<yarnlite::YarnClient>> ConnectToYarnAs(const RpcIdentity& identity);
  StatusOr<std::vector<yarnlite::NodeReport>> RunningNodes();
  StatusOr<Configuration> QuickConfiguration() const;
  Status CheckANameNode() const;
  Status CheckListening(Service service, const char* who) const;

  const ClusterOptions options_;
};

}  // namespace tusk::cli
