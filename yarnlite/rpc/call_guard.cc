#include "yarnlite/rpc/call_guard.h"

#include <functional>

namespace tusk::yarnlite {

StatusOr<std::unique_ptr<CallGuard>> CallGuard::Open(const Configuration& conf,
                                                     const ServerSecurity* security,
                                                     const StringKey& audit_file,
                                                     const std::string& logger_name) {
  auto guard = std::make_unique<CallGuard>();
  guard->security_ = security;
  ASSIGN_OR_RETURN(guard->policy_, ServicePolicy::Open(conf));
  ASSIGN_OR_RETURN(const std::string path, conf.Get(audit_file));
  if (path.empty()) return guard;
  auto log = AuditLog::Open(path, logger_name, Clock::Real());
  if (!log.ok()) return log.status().WithContext(audit_file.name);
  guard->audit_log_ = *std::move(log);
  return guard;
}

StatusOr<std::unique_ptr<RpcServer>> CallGuard::StartServer(const std::string& target,
                                                            RpcServerOptions options,
                                                            std::vector<GuardedProtocol> protocols,
                                                            GroupMapping* groups,
                                                            Executor* executor) const {
  if (security_ != nullptr) {
    security_->Configure(&options);
    options.check_access = [this, target, check = options.check_access](Access access,
                                                                        const RpcCall& call) {
      Status allowed = check(access, call);
      if (!allowed.ok()) AuditCall(target, call, allowed);
      return allowed;
    };
  }
  auto server = std::make_unique<RpcServer>(std::move(options), groups, executor);
  for (auto& [acl_key, protocol] : protocols) {
    server->Add(Audited(target, policy_->Authorized(acl_key, std::move(protocol))));
  }
  RETURN_IF_ERROR(server->Start());
  return server;
}

Status CallGuard::CheckPolicy(const std::string& acl_key, const User& user,
                              const std::string& host) const {
  RpcCall call(RpcPeer{.user = user, .host = host});
  RpcCallBinding binding;
  binding.protocol = "REST";
  call.Bind(std::move(binding));
  return policy_->Check(acl_key, call);
}

void CallGuard::Audit(const AuditEvent& event) const {
  if (audit_log_ != nullptr) audit_log_->Add(event.ToString());
}

void CallGuard::AuditCall(const std::string& target, const RpcCall& call,
                          const Status& result) const {
  for (const AuditEvent& event : AuditEventsOf(call, target, result)) Audit(event);
}

RpcProtocol CallGuard::Audited(const std::string& target, RpcProtocol protocol) const {
  if (audit_log_ == nullptr) return protocol;
  protocol.WrapHandlers([&](const RpcProtocol::Method& method) {
    return [this, target, handler = method.handler](const std::shared_ptr<RpcCall>& call) {
      call->OnFinish(std::bind_front(&CallGuard::AuditCall, this, target));
      handler(call);
    };
  });
  return protocol;
}

}  // namespace tusk::yarnlite
