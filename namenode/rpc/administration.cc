#include "namenode/rpc/administration.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "common/base/log.h"
#include "common/base/path.h"
#include "common/config/admin_keys.h"
#include "common/config/core_keys.h"
#include "common/io/env.h"
#include "common/rpc/protocol_names.h"
#include "namenode/namesystem/arguments.h"
#include "namenode/namesystem/ops/inspection.h"
#include "namenode/rpc/service_methods.h"
#include "proto/hadoop/client_namenode_admin.pb.h"
#include "proto/hadoop/client_namenode_namespace.pb.h"
#include "proto/hadoop/reconfiguration.pb.h"
#include "proto/hadoop/refresh.pb.h"

namespace tusk::namenode {
namespace {

// Messages without fields are all alike on the wire.
using NoFields = proto::common::RefreshServiceAclRequestProto;

// These read files and look up hosts, so they do not run on the thread of the connections.
void AddRefreshMethod(const char* method, std::function<Status()> run, CallTable* table) {
  table->Add<NoFields, NoFields>(
      {method, CallKind::kUnchecked, method, RpcRun::kSlow},
      [run = std::move(run)](const Caller&, const NoFields&, NoFields*) { return run(); });
}

// `tusk cluster start` sets no tusk.log.dir, but sends standard error to a file. Empty if it goes to none.
std::string FolderOfStandardError() {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::read_symlink("/proc/self/fd/2", error);
  return std::filesystem::is_regular_file(file, error) ? file.parent_path().string() : "";
}

Status SaveMeta(Namesystem* ns, const Caller& caller, const std::string& log_dir,
                const std::string& name) {
  RETURN_IF_ERROR(ns->CheckSuperuser(caller, "metaSave"));
  if (name.empty() || name.find_first_of(std::string_view("/\0", 2)) != std::string::npos ||
      name.ends_with(".log")) {
    return InvalidArgumentError("metasave needs a plain name that is no log's, not " + Shown(name));
  }
  if (log_dir.empty()) return FailedPreconditionError("metasave needs tusk.log.dir to be set");
  const NamesystemCounts counts = ns->Counts();
  ASSIGN_OR_RETURN(const std::string replicas, ops::DescribeReplicas(*ns, caller));
  return Env::Posix()->WriteFileAtomically(
      JoinPath(log_dir, name), std::to_string(counts.inodes) + " files and directories, " +
                                   std::to_string(counts.blocks) +
                                   " blocks = " + std::to_string(counts.inodes + counts.blocks) +
                                   " total filesystem objects\n" + replicas);
}

// The commands whose audit line tells owner, group and permission of what they have changed.
constexpr std::string_view kAuditedWithMode[] = {"create",
                                                 "mkdirs",
                                                 "rename",
                                                 "concat",
                                                 "truncate",
                                                 "setPermission",
                                                 "setOwner",
                                                 "setTimes",
                                                 "setAcl",
                                                 "modifyAclEntries",
                                                 "removeAclEntries",
                                                 "removeDefaultAcl",
                                                 "removeAcl",
                                                 "setXAttr",
                                                 "removeXAttr",
                                                 "setStoragePolicy",
                                                 "unsetStoragePolicy",
                                                 "setErasureCodingPolicy"};

// It looks at the path right after the operation.
std::string AuditedMode(Namesystem* ns, const AuditEvent& event) {
  if (!event.allowed ||
      std::ranges::find(kAuditedWithMode, event.command) == std::end(kAuditedWithMode)) {
    return "";
  }
  const auto mode_at = [ns](const std::string& path) -> std::string {
    const auto status = ops::GetFileInfo(*ns, {.user = {.name = ns->options().fs_owner}}, path)
                            .value_or(std::nullopt);
    if (!status.has_value()) return "";
    return status->owner + ":" + status->group + ":" + PermissionText(status->permission);
  };
  const CallPaths& paths = event.paths;
  if (event.call.method() == "rename") {
    const auto& answer =
        static_cast<const proto::hdfs::RenameResponseProto&>(*event.call.binding().response);
    if (!answer.result()) return "";
    // This kind of rename moves into a target that is a directory.
    std::string inside =
        mode_at(paths.target + "/" + paths.source.substr(paths.source.rfind('/') + 1));
    if (!inside.empty()) return inside;
  }
  return mode_at(paths.target.empty() ? paths.source : paths.target);
}

CallTable ReconfigurationCalls(const Namesystem* ns, Reconfigurer* reconfigurer) {
  CallTable table(protocols::kReconfiguration, "security.reconfiguration.protocol.acl");
  table.Add<NoFields, NoFields>(
      {"startReconfiguration", CallKind::kUnchecked, "startNamenodeReconfiguration", RpcRun::kSlow},
      [ns, reconfigurer](const Caller& caller, const auto&, auto*) -> Status {
        RETURN_IF_ERROR(ns->CheckSuperuser(caller, "startNamenodeReconfiguration"));
        return reconfigurer->Start();
      });
  table.Add<NoFields, proto::hdfs::GetReconfigurationStatusResponseProto>(
      {"getReconfigurationStatus", CallKind::kUnchecked, "getNamenodeReconfigurationStatus"},
      [ns, reconfigurer](const Caller& caller, const auto&, auto* out) -> Status {
        RETURN_IF_ERROR(ns->CheckSuperuser(caller, "getNamenodeReconfigurationStatus"));
        reconfigurer->PutStatus(out);
        return Status::Ok();
      });
  table.Add<NoFields, proto::hdfs::ListReconfigurablePropertiesResponseProto>(
      {"listReconfigurableProperties", CallKind::kUnchecked,
       "listNamenodeReconfigurableProperties"},
      [ns, reconfigurer](const Caller& caller, const auto&, auto* out) -> Status {
        RETURN_IF_ERROR(ns->CheckSuperuser(caller, "listNamenodeReconfigurableProperties"));
        reconfigurer->PutKeys(out);
        return Status::Ok();
      });
  return table;
}

}  // namespace

StatusOr<std::unique_ptr<Administration>> Administration::Make(const Configuration& conf,
                                                               ProxyUsers proxy_users,
                                                               Reload reload, GroupMapping* groups,
                                                               const Clock* clock) {
  std::unique_ptr<Administration> made(new Administration());
  made->reload_ = reload != nullptr ? std::move(reload) : Reload([conf] { return conf; });
  made->groups_ = groups;
  ASSIGN_OR_RETURN(made->log_dir_, conf.Get(keys::kLogDir));
  if (made->log_dir_.empty()) made->log_dir_ = FolderOfStandardError();
  ASSIGN_OR_RETURN(made->authorizes_, conf.Get(keys::kAuthorization));
  ASSIGN_OR_RETURN(const std::string audit_file, conf.Get(keys::kAuditLogFile));
  ASSIGN_OR_RETURN(const bool caller_context, conf.Get(keys::kAuditCallerContext));
  if (!audit_file.empty()) {
    ASSIGN_OR_RETURN(made->audit_, AuditLog::Open(audit_file, caller_context, clock));
  }
  ServicePolicy policy;
  if (made->authorizes_) {
    ASSIGN_OR_RETURN(policy, ServicePolicy::FromConfiguration(conf));
  }
  WriterLock lock(made->mu_);
  made->policy_ = std::move(policy);
  made->proxy_users_ = std::move(proxy_users);
  return made;
}

CallEntry::Dependencies Administration::WithHooks(Namesystem* namesystem,
                                                  CallEntry::Dependencies dependencies) {
  dependencies.may_impersonate = [this](const User& user, const std::string& host) {
    ReaderLock lock(mu_);
    return proxy_users_.Authorize(user, host);
  };
  if (authorizes_) dependencies.may_use = std::bind_front(&Administration::MayUse, this);
  if (audit_ != nullptr) {
    dependencies.audit = [this, namesystem](const AuditEvent& event) {
      audit_->Add(event, AuditedMode(namesystem, event));
    };
  }
  return dependencies;
}

RpcProtocol Administration::Authorized(const std::string& acl_key, RpcProtocol protocol) const {
  if (!authorizes_) return protocol;
  protocol.WrapHandlers([&](const RpcProtocol::Method& method) -> RpcProtocol::Handler {
    return [this, acl_key, run = method.handler](const std::shared_ptr<RpcCall>& call) {
      Status allowed = MayUse(acl_key, *call);
      if (allowed.ok()) return run(call);
      call->SkipReplyGate();
      call->Finish(std::move(allowed));
    };
  });
  return protocol;
}

void Administration::AddMetaSave(Namesystem* namesystem, CallTable* table) const {
  table->Add<proto::hdfs::MetaSaveRequestProto, NoFields>(
      {"metaSave", CallKind::kRead, "metaSave", RpcRun::kSlow},
      [this, namesystem](const Caller& caller, const auto& in, auto*) {
        return SaveMeta(namesystem, caller, log_dir_, in.filename());
      });
}

std::vector<CallTable> Administration::RefreshCalls(const Namesystem* namesystem,
                                                    Reconfigurer* reconfigurer) {
  CallTable policy(protocols::kRefreshPolicy, "security.refresh.policy.protocol.acl");
  AddRefreshMethod("refreshServiceAcl", [this] { return RefreshPolicy(); }, &policy);
  CallTable users(protocols::kRefreshUserMappings, "security.refresh.user.mappings.protocol.acl");
  AddRefreshMethod(
      "refreshUserToGroupsMappings",
      [this] {
        groups_->Refresh();
        return Status::Ok();
      },
      &users);
  AddRefreshMethod(
      "refreshSuperUserGroupsConfiguration", [this] { return RefreshProxyUsers(); }, &users);
  CallTable queue(protocols::kRefreshCallQueue, "security.refresh.callqueue.protocol.acl");
  AddRefreshMethod("refreshCallQueue", [this] { return RefreshCallQueue(); }, &queue);
  // Only Java plug-ins register such names, so this is also the answer of a stock NameNode.
  CallTable generic(protocols::kGenericRefresh, "security.refresh.generic.protocol.acl");
  generic.Add<proto::common::GenericRefreshRequestProto, NoFields>(
      {"refresh", CallKind::kUnchecked}, [](const Caller&, const auto& in, auto*) {
        return InvalidArgumentError("Identifier '" + Shown(in.identifier()) +
                                        "' does not exist in RefreshRegistry. Valid options are: ",
                                    Reason::kBadParameter);
      });
  return {policy, users, queue, generic, ReconfigurationCalls(namesystem, reconfigurer)};
}

// Calls are served as they come, which is what Hadoop's default queue and scheduler do. So the refresh
// succeeds as long as the configuration asks for no others.
Status Administration::RefreshCallQueue() const {
  ASSIGN_OR_RETURN(const Configuration conf, reload_());
  for (const auto& [name, value] : conf.ForPrefix("ipc.")) {
    if ((name.ends_with("callqueue.impl") && !value.ends_with(".LinkedBlockingQueue")) ||
        (name.ends_with("scheduler.impl") && !value.ends_with(".DefaultRpcScheduler"))) {
      return Unsupported(
          fmt::format("Tusk serves calls as they come, and has no {}: remove ipc.{}", value, name));
    }
  }
  return Status::Ok();
}

Status Administration::MayUse(const std::string& acl_key, const RpcCall& call) const {
  ReaderLock lock(mu_);
  return policy_.Check(acl_key, call);
}

Status Administration::RefreshPolicy() {
  if (!authorizes_) {
    return PermissionDeniedError("Service Level Authorization not enabled!",
                                 Reason::kAuthorization);
  }
  ASSIGN_OR_RETURN(const Configuration conf, reload_());
  // Without the key the policy's file was not read, and everybody would be let in.
  ASSIGN_OR_RETURN(const bool still_on, conf.Get(keys::kAuthorization));
  if (!still_on)
    return FailedPreconditionError("only a restart ends hadoop.security.authorization");
  RETURN_IF_ERROR(CheckDaemonSecurity(conf));
  ASSIGN_OR_RETURN(ServicePolicy policy, ServicePolicy::FromConfiguration(conf));
  WriterLock lock(mu_);
  policy_ = std::move(policy);
  return Status::Ok();
}

Status Administration::RefreshProxyUsers() {
  ASSIGN_OR_RETURN(const Configuration conf, reload_());
  ASSIGN_OR_RETURN(ProxyUsers proxy_users, ProxyUsers::FromConfiguration(conf));
  WriterLock lock(mu_);
  proxy_users_ = std::move(proxy_users);
  return Status::Ok();
}

}  // namespace tusk::namenode
