// Makes all pages, logs and downloads of a one-machine cluster work through the ResourceManager's
// HTTP port, for a browser that reaches only this port: by WSL2, a container or `ssh -L`.
//
// /daemon/NAME/... passes GET requests to a daemon of the table, and links are rewritten to match.
// It also passes the forms of the file browser, whose tickets the NameNode checks.
// - It gives nobody more than they have. It serves only connections from this machine, connects
//   from the visitor's address, names no user, passes no cookie on and follows no redirect.
// - Host and Origin are checked here, since the daemon sees neither.
// - Pages that jobs serve now share an origin with the files, so every response is sandboxed. Under
//   the host APPLICATION.localhost there is no sandbox, and nothing but that application's page.
//
// In secure mode it serves every user who is logged in, from anywhere, and vouches for them by a ticket.
// NAME may then be an address that a daemon has signed, and no application has a host of its own.
//
// Threads: relayed requests run on the server's relay threads.
// On disk: the table is read for each page, since workers join a running cluster.
// Fails:   403 for a refused visitor, 404 for an unknown name, 502 for a daemon that does not
//          answer, 503 for one that has too many requests open.
#pragma once

#include <string>

#include "common/http/browser_guard.h"
#include "common/http/http_server.h"
#include "common/security/cluster_secret.h"

namespace tusk::yarnlite {

struct GatewayOptions {
  std::string table_file;  // In the format of ParseDaemonTable. Empty: there is none.
  BrowserGuard guard;

  static StatusOr<GatewayOptions> FromConfiguration(const Configuration& conf);
};

// Call this after all other routes and wrappers: it wraps them, and a standby relays too.
// `secret` is null without secure mode, where a gateway needs a table.
void AddGateway(HttpServer* server, const GatewayOptions& options,
                const ClusterSecret* secret = nullptr);

}  // namespace tusk::yarnlite
