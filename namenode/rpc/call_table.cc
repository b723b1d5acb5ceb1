#include "namenode/rpc/call_table.h"

#include "common/security/digest.h"

namespace tusk::namenode {

Caller CallerOf(const RpcCall& call, CallKind kind) {
  const User& user = call.user();
  if (kind != CallKind::kAtMostOnce) return {user, call.peer().host};
  std::string client_id = call.client_id();
  if (user.method != AuthMethod::kSimple) {
    client_id = Sha256(client_id + user.name).substr(0, client_id.size());
  }
  return {user, call.peer().host, std::move(client_id), call.call_id()};
}

std::string LeaseHolder(const Caller& caller, const std::string& client_name) {
  if (caller.user.method == AuthMethod::kSimple || client_name.empty()) return client_name;
  return client_name + "@" + caller.user.name;
}

}  // namespace tusk::namenode
