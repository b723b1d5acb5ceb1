// Calls one protocol of the active ResourceManager, across its restarts and failovers.
//
// A ResourceManager that is frozen or cut off fails no call. So while a call is overdue, the other
// one of a pair is asked whether it is active, and if so the call goes on there. Every call must
// therefore be safe to make twice.
//
// Owns:    its connections and their thread.
// Threads: thread-safe. No callback runs once the proxy is destroyed.
// Fails:   with a status for which IsUnanswered holds when no ResourceManager was active in time.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/config/config_key.h"
#include "common/rpc/failover.h"

namespace tusk {
class Configuration;
}

namespace tusk::yarnlite {

struct ProxyOptions {
  std::vector<HostPort> addresses;  // There is one for each ResourceManager.
  // The client ports of a pair, in the same order. There they are asked whether they are active.
  std::vector<HostPort> client_addresses;
  std::string user;
  Login login;                // It is empty without secure mode.
  std::string local_address;  // Outgoing sockets are bound to it, unless it is empty.
  Duration call_timeout = std::chrono::seconds(60);
  // How long a call is repeated while no ResourceManager has ever answered: the cluster is probably
  // not running. With 0 no call is ever repeated, beyond trying each ResourceManager once.
  Duration retry_for = std::chrono::seconds(3);
  // The same once one has answered, even as a standby.
  Duration max_wait = std::chrono::minutes(15);
  Duration longest_pause = std::chrono::milliseconds(500);
  // If set, it is given a line for the user when a call has waited for some seconds.
  std::function<void(const std::string&)> on_waiting;

  // `address_key` names the port that serves the protocol.
  static StatusOr<ProxyOptions> FromConfiguration(const Configuration& configuration,
                                                  const StringKey& address_key);
};

// Whether the daemon was out of reach or not ready, so that the same call may succeed later.
bool IsUnanswered(const Status& status);

class ResourceManagerProxy {
 public:
  using Message = google::protobuf::MessageLite;

  // With a `token` the calls authenticate by it, and not by the user's name.
  ResourceManagerProxy(ProxyOptions options, const std::string& protocol,
                       const std::optional<Token>& token = std::nullopt);
  ~ResourceManagerProxy();

  // Blocks until the answer is there. `patience` replaces retry_for and max_wait.
  Status Call(std::string_view method, const Message& request, Message* response,
              std::optional<Duration> patience = std::nullopt);
  // Tries each ResourceManager once. `response` must live until `done`, which must not block.
  void Start(std::string_view method, const Message& request, Message* response,
             std::function<void(Status)> done);

  // Returns which of the addresses the next call begins with: after an answer, the active one.
  size_t current() const { return IndexOf(service_.current()); }

 private:
  size_t IndexOf(const HostPort& server) const;
  RpcServiceOptions ServiceOptions(const std::string& protocol, const std::optional<Token>& token);
  void AskIfActive(const HostPort& server, std::function<void(bool)> done);

  const ProxyOptions options_;
  std::atomic<bool> has_answered_ = false;
  RpcClient rpc_;
  RpcService service_;
};

inline constexpr const char* kApplicationClientProtocol =
    "org.apache.hadoop.yarn.api.ApplicationClientProtocolPB";

}  // namespace tusk::yarnlite
