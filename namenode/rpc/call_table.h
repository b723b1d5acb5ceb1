// The methods of one protocol at the NameNode, each with what the call entry (call_entry.h) has to
// know about it.
//
//   table.Add<SetTimesRequestProto, SetTimesResponseProto>(
//       {"setTimes", CallKind::kAtMostOnce, "setTimes"},
//       [ns](const Caller& caller, const auto& in, auto*) { return ops::SetTimes(*ns, caller, ...); });
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "common/rpc/rpc_call.h"
#include "namenode/namesystem/namesystem_types.h"

namespace tusk {
class ServerSecurity;
}

namespace tusk::namenode {

inline constexpr const char* kClientProtocolName = "org.apache.hadoop.hdfs.protocol.ClientProtocol";

// Whether a call reads or writes, and what becomes of it when its client sends it again.
enum class CallKind : uint8_t {
  kUnchecked,   // It is about this NameNode itself or its DataNodes, so a standby answers it too.
  kRead,        // Only the active NameNode answers it, as all that follow.
  kIdempotent,  // It writes, and a second run does what the first did.
  kAtMostOnce,  // It writes, and the retry cache gives a second copy the first one's answer.
};

// What an audit line names. Either may be empty.
struct CallPaths {
  std::string source;
  std::string target;
};

struct Operation {
  std::string method;
  CallKind kind = CallKind::kRead;
  std::string audited_as;  // The command of its line in the audit log; empty if it has none.
  RpcRun run = RpcRun::kInline;
  // Replaces `kind` for a method whose kind depends on what is asked.
  CallKind (*kind_of)(const google::protobuf::MessageLite& request) = nullptr;
  // What the audit line names, for a method that is not about paths.
  CallPaths (*subject_of)(const google::protobuf::MessageLite& request) = nullptr;
};

// Only a call that runs at most once carries its identity into the log. In secure mode the client id
// depends on the user, so that nobody gets or spoils the answer to another user's call.
Caller CallerOf(const RpcCall& call, CallKind kind = CallKind::kRead);
// The name under which a client holds leases. Clients choose their names, and errors reveal them. So in
// secure mode "@USER" is appended, and no other user can pass for the holder.
std::string LeaseHolder(const Caller& caller, const std::string& client_name);

class CallTable {
 public:
  struct Entry {
    Operation operation;
    CallPaths (*paths)(const google::protobuf::MessageLite& request) = nullptr;
  };

  // `acl_key` names who may use the protocol, such as "security.client.protocol.acl".
  CallTable(std::string protocol, std::string acl_key, const ServerSecurity* security = nullptr)
      : protocol_(std::move(protocol)), acl_key_(std::move(acl_key)), security_(security) {}

  // `run` answers when it returns.
  // `run` is Status(const Caller&, const Request&, Response*). A std::function here would cost
  // dozens of instantiations for each method.
  template <class Request, class Response, class Function>
  void Add(const Operation& operation, Function run) {
    AddEntry({operation, &PathsOf<Request>});
    protocol_.Register<Request, Response>(
        operation.method,
        [kind = operation.kind, run = std::move(run)](RpcCall& call, const Request& in,
                                                      Response* out) {
          return run(CallerOf(call, kind), in, out);
        },
        operation.run);
  }

  // `run` takes the Caller and an AsyncCall, and answers when it finishes that call.
  template <class Request, class Response, class Function>
  void AddAsync(const Operation& operation, Function run) {
    AddEntry({operation, &PathsOf<Request>});
    protocol_.RegisterAsync<Request, Response>(
        operation.method,
        [kind = operation.kind, run = std::move(run)](const AsyncCall<Request, Response>& call) {
          run(CallerOf(call.call(), kind), call);
        },
        operation.run);
  }

  // Declares who may call these methods in secure mode, once they are added.
  void Allow(Access access, std::initializer_list<std::string_view> methods) {
    protocol_.Allow(access, methods);
  }

  // Null without secure mode.
  const ServerSecurity* security() const { return security_; }
  // The bare methods, which nothing guards yet.
  const RpcProtocol& protocol() const { return protocol_; }
  const std::string& acl_key() const { return acl_key_; }
  const Entry& At(const std::string& method) const { return entries_.at(method); }

 private:
  [[gnu::noinline]] void AddEntry(const Entry& entry) { entries_[entry.operation.method] = entry; }

  // Hadoop's requests call their paths by these names.
  template <class Request>
  static CallPaths PathsOf(const google::protobuf::MessageLite& request) {
    [[maybe_unused]] const auto& in = static_cast<const Request&>(request);
    CallPaths paths;
    if constexpr (requires { in.src(); }) paths.source = in.src();
    if constexpr (requires { in.path(); }) paths.source = in.path();
    if constexpr (requires { in.filename(); }) paths.source = in.filename();
    if constexpr (requires { in.snapshotroot(); }) paths.source = in.snapshotroot();
    if constexpr (requires { in.dst(); }) paths.target = in.dst();
    if constexpr (requires { in.snapshotname(); }) {
      paths.target = paths.source + "/.snapshot/" + in.snapshotname();
    }
    if constexpr (requires { in.trg(); }) {
      for (const std::string& source : in.srcs()) {
        paths.source.append(paths.source.empty() ? "[" : ", ").append(source);
      }
      paths.source += "]";
      paths.target = in.trg();
    }
    return paths;
  }

  RpcProtocol protocol_;
  std::string acl_key_;
  const ServerSecurity* security_;
  std::map<std::string, Entry> entries_;
};

}  // namespace tusk::namenode
