#include "namenode/rpc/role_guard.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "namenode/ha/ha_role.h"
#include "namenode/ha/repeated_calls.h"
#include "proto/hadoop/client_namenode_admin.pb.h"

namespace tusk::namenode {
namespace {

enum class Category : uint8_t { kUnchecked, kRead, kWrite };

constexpr std::string_view kUncheckedMethods[] = {
    "getDataEncryptionKey", "getDatanodeReport", "getDatanodeStorageReport", "getGroupsForUser",
    "getHAServiceState",    "refreshNodes",      "getSlowDatanodeReport",
};
constexpr std::string_view kReads[] = {
    "checkAccess",
    "getBlockLocations",
    "getContentSummary",
    "getEZForPath",
    "getEnclosingRoot",
    "getErasureCodingPolicies",
    "getErasureCodingPolicy",
    "getFileInfo",
    "getFileLinkInfo",
    "getFsECBlockGroupStats",
    "getFsReplicatedBlockStats",
    "getFsStats",
    "getListing",
    "getLocatedFileInfo",
    "getPreferredBlockSize",
    "getQuotaUsage",
    "getServerDefaults",
    "getStoragePolicies",
    "isFileClosed",
    "listEncryptionZones",
};

template <size_t N>
bool Contains(const std::string_view (&methods)[N], std::string_view method) {
  return std::find(std::begin(methods), std::end(methods), method) != std::end(methods);
}

Category CategoryOf(std::string_view method) {
  if (Contains(kUncheckedMethods, method)) return Category::kUnchecked;
  return Contains(kReads, method) ? Category::kRead : Category::kWrite;
}

// Its category depends on what is asked.
Category CategoryOf(const proto::hdfs::SetSafeModeRequestProto& request) {
  if (!request.checked()) return Category::kUnchecked;
  return request.action() == proto::hdfs::SAFEMODE_GET ? Category::kRead : Category::kWrite;
}

// These answers say nothing of what is logged.
void Refuse(RpcCall* call, Category category) {
  call->SkipReplyGate();
  call->Finish(UnavailableError(std::string("Operation category ") +
                                    (category == Category::kRead ? "READ" : "WRITE") +
                                    " is not supported in state standby. Visit "
                                    "https://s.apache.org/sbnn-error",
                                Reason::kStandby));
}

// Puts a refusal of superseded copies before `run`.
RpcProtocol::Handler NewestCopyOnly(const std::shared_ptr<RepeatedCalls>& repeated,
                                    RpcProtocol::Handler run) {
  return [repeated, run = std::move(run)](const std::shared_ptr<RpcCall>& call) {
    if (!repeated->IsSuperseded({call->client_id(), call->call_id(), call->retry_count()})) {
      return run(call);
    }
    call->SkipReplyGate();
    call->Finish(AbortedError("the client has sent this call again, and only that copy is run",
                              Reason::kRetriable));
  };
}

}  // namespace

void GuardByRole(HaRole* role, Executor* executor, RpcProtocol* protocol) {
  const auto repeated = std::make_shared<RepeatedCalls>();
  protocol->WrapHandlers([=](const RpcProtocol::Method& method) -> RpcProtocol::Handler {
    const bool sets_safe_mode = method.name == "setSafeMode";
    const Category usual = CategoryOf(method.name);
    const RpcProtocol::Handler run =
        usual == Category::kRead ? method.handler : NewestCopyOnly(repeated, method.handler);
    return [=](const std::shared_ptr<RpcCall>& call) {
      if (role->MayRunAtOnce(call->arrived())) return run(call);
      const Category category =
          sets_safe_mode ? CategoryOf(static_cast<const proto::hdfs::SetSafeModeRequestProto&>(
                               call->request()))
                         : usual;
      if (category == Category::kUnchecked) {
        call->SkipReplyGate();
        return run(call);
      }
      if (!call->TryHold()) return Refuse(call.get(), category);
      role->Admit(
          call->arrived(), [call] { return call->IsAbandoned(); }, executor,
          [=](bool runs) { runs ? run(call) : Refuse(call.get(), category); });
    };
  });
}

}  // namespace tusk::namenode
