// A JournalNode: its journals, its port, and an HTTP port for its metrics.
//
// Life:    Start returns when the port takes calls; Stop (or the destructor) ends it.
// On disk: <edits dir>/in_use.lock and a folder for each journal.
// Fails:   Start with one line: directory in use, a port that is taken, a journal that is damaged,
//          of another cluster than its quorum, or a copy of another member's. An HTTP port that is taken
//          stops no start, as the quorum matters more than its metrics: a free one is used and logged.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/config/configuration.h"
#include "common/http/cluster_links.h"
#include "common/net/host_port.h"
#include "journal/server/quorum_client.h"

namespace tusk {
class ServerSecurity;
}

namespace tusk::journal {

struct JournalnodeOptions {
  HostPort bind;       // dfs.journalnode.rpc-address
  HostPort http_bind;  // dfs.journalnode.http-address
  bool http_is_set = false;
  ClusterLinks links;
  std::string edits_dir;
  std::vector<QuorumAddress> quorums;  // PossibleQuorums of configured_quorums.h
  Duration lease{0};
  JournalTimeouts timeouts;
  std::string cluster_secret_file;
  ServerSecurity* security = nullptr;  // Null without secure mode. It outlives the server.

  // kInvalidArgument names the key and what is wrong with its value.
  static StatusOr<JournalnodeOptions> FromConfiguration(const Configuration& conf);
};

class JournalnodeServer {
 public:
  static StatusOr<std::unique_ptr<JournalnodeServer>> Start(const JournalnodeOptions& options);
  ~JournalnodeServer();

  int port() const;
  int http_port() const;
  void Stop();

 private:
  class Parts;
  explicit JournalnodeServer(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace tusk::journal
