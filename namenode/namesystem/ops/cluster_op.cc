// The state of the cluster: space, DataNodes, safe mode.
#include "common/base/log.h"
#include "namenode/namesystem/namesystem.h"

namespace tusk::namenode {

FsStats Namesystem::GetFsStats() const {
  return blocks_->Stats();
}

StatusOr<std::vector<DatanodeInfo>> Namesystem::GetDatanodeReport(const Caller& caller,
                                                                  DatanodeReportType type) {
  RETURN_IF_ERROR(CheckSuperuser(caller, "datanodeReport"));
  return datanodes_->Report(type);
}

StatusOr<std::vector<DatanodeStorageReport>> Namesystem::GetDatanodeStorageReport(
    const Caller& caller, DatanodeReportType type) {
  RETURN_IF_ERROR(CheckSuperuser(caller, "getDatanodeStorageReport"));
  return datanodes_->StorageReport(type);
}

void Namesystem::EnterSafeMode() {
  blocks_->EnterSafeMode();
  held_.WakeAll(HeldCalls::Wake::kEvent);  // they answer with SafeModeException
}

StatusOr<bool> Namesystem::SetSafeMode(const Caller& caller, SafeModeAction action) {
  switch (action) {
    case SafeModeAction::kGet:
      break;
    case SafeModeAction::kEnter:
      RETURN_IF_ERROR(CheckSuperuser(caller, "safemode_enter"));
      EnterSafeMode();
      LOG_INFO("safe mode entered by={}", caller.user.name);
      break;
    case SafeModeAction::kLeave:
    case SafeModeAction::kForceExit:
      RETURN_IF_ERROR(CheckSuperuser(
          caller, action == SafeModeAction::kLeave ? "safemode_leave" : "safemode_force_exit"));
      blocks_->LeaveSafeMode();
      LOG_INFO("safe mode left by={}", caller.user.name);
      leases_->RenewAll();
      // A standby is told too, and finds the release in the log.
      if (action == SafeModeAction::kForceExit && may_append()) {
        RETURN_IF_ERROR(ReleaseReplicas());
      }
      break;
  }
  return InSafeMode();
}

}  // namespace tusk::namenode
