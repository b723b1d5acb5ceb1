// WebHDFS on a DataNode (docs/webhdfs.md): the second step of OPEN, CREATE, APPEND and
// GETFILECHECKSUM. For each request the DataNode becomes a client of the cluster, as the request's
// user and with a lease of its own. It calls only the NameNodes of its configuration.
//
// Owns:    the connections to the NameNodes, which all requests share.
// Threads: thread-safe.
// Life:    Stop, then the HTTP server's Stop, then the destructor.
// Fails:   an upload that breaks off or fails is taken back: a new file is deleted, and an appended
//          one is cut to its former length. If this DataNode ends meanwhile, or an append loses its
//          pipeline, the file stays open with what has arrived, until its lease is recovered.
#pragma once

#include <memory>
#include <string>

#include "client/client_context.h"
#include "client/client_options.h"
#include "common/http/http_server.h"
#include "common/rpc/client.h"
#include "common/webhdfs/service.h"

namespace tusk {
class FileSystem;
class ServerSecurity;
}  // namespace tusk

namespace tusk::datanode {

struct WebHdfsOptions {
  webhdfs::ServiceOptions service;
  // A DataNode can do its other work without knowing where clients reach the NameNode.
  StatusOr<client::ClientOptions> client = UnavailableError("no NameNode is configured");
};

class WebHdfsTransfers {
 public:
  // Before the server starts. `security` is null without secure mode.
  WebHdfsTransfers(const WebHdfsOptions& options, const ServerSecurity* security,
                   HttpServer* server);

  // Ends the calls to NameNodes that requests wait for.
  void Stop() { rpc_.Stop(); }

 private:
  StatusOr<HttpResponse> Serve(const webhdfs::Request& request);
  std::shared_ptr<client::ClientContext> ContextFor(const RpcServiceOptions& namenodes,
                                                    uint16_t umask);

  const StatusOr<client::ClientOptions> client_;
  const ServerSecurity* const security_;
  RpcClient rpc_;
};

}  // namespace tusk::datanode
