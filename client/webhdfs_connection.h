// The requests of a webhdfs:// client: to the NameNode that is active, and on to the DataNode that it
// names.
//
// Threads: thread-safe; calls block.
// Fails:   a request goes to the next NameNode after a standby's refusal or when it could not be sent.
//          Only a GET is also repeated when its answer was lost, since WebHDFS has no retry cache.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "client/client_options.h"
#include "common/base/json.h"
#include "common/http/http_exchange.h"

namespace tusk::client {

struct WebHdfsCall {
  std::string method;
  std::string op;
  std::string path = "/";
  // Those with an empty value are left out.
  std::vector<std::pair<std::string, std::string>> parameters;
};

class WebHdfsConnection {
 public:
  // `options.namenodes` are HTTP addresses.
  explicit WebHdfsConnection(const ClientOptions& options);

  // For an operation without a result.
  Status Send(const WebHdfsCall& call) { return AskNamenode(call).status(); }
  // Returns the whole answer, whose field `field` is there unless `may_be_null`.
  StatusOr<Json> Ask(const WebHdfsCall& call, const char* field, bool may_be_null = false);
  // Takes the first of two steps, and sends the header of the second to the DataNode.
  StatusOr<std::unique_ptr<HttpExchange>> BeginAtDatanode(WebHdfsCall call);
  // Reads the header of the answer in `exchange`, and returns the server's error if it is one.
  static StatusOr<HttpClientResponse> Finish(HttpExchange& exchange, bool breaks_off = false);

 private:
  StatusOr<HttpClientResponse> AskNamenode(const WebHdfsCall& call);
  StatusOr<std::string> CallerParameters() const;
  StatusOr<std::string> Target(const WebHdfsCall& call) const;

  const std::vector<HostPort> namenodes_;
  const RetryOptions retry_;
  const std::string user_;
  const Login login_;
  const Duration namenode_timeout_;
  HttpClientOptions http_;
  std::atomic<size_t> active_{0};  // the NameNode that is asked first
};

}  // namespace tusk::client
