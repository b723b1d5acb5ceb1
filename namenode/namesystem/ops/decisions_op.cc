// What the operator decides: safe mode, and which workers are retired.
//
// Safe mode has to work when nothing else does, so it changes in memory first and the log follows.
// Every NameNode is told directly as well. The one that is active writes down what it knows.
#include <utility>

#include "common/base/log.h"
#include "namenode/namesystem/namesystem.h"
#include "proto/tusk/edits.pb.h"

namespace tusk::namenode {

OperatorDecisions Namesystem::decisions() const {
  ReaderLock lock(mu_);
  return state_.decisions;
}

void Namesystem::OnDecisions(const std::function<void()>& changed) {
  {
    WriterLock lock(mu_);
    on_decisions_ = changed;
  }
  changed();
}

Status Namesystem::SetRetired(std::vector<std::string> entries) {
  WriterLock lock(mu_);
  if (!MayLog()) return CheckNotInSafeMode("Cannot change which workers are retired");
  if (entries == state_.decisions.retired) return Status::Ok();
  proto::edits::EditOp op;
  proto::edits::SetRetired* const retired = op.mutable_set_retired();
  for (std::string& entry : entries) retired->add_entries(std::move(entry));
  return Log(&op);
}

// The lock keeps LogSafeMode from applying what it has read before this change.
void Namesystem::EnterSafeMode() {
  {
    WriterLock lock(mu_);
    blocks_->EnterSafeMode();
  }
  held_.WakeAll(HeldCalls::Wake::kEvent);  // they answer with SafeModeException
}

StatusOr<bool> Namesystem::SetSafeMode(const Caller& caller, SafeModeAction action) {
  switch (action) {
    case SafeModeAction::kGet:
      break;
    case SafeModeAction::kEnter:
      RETURN_IF_ERROR(CheckSuperuser(caller, "safemode_enter"));
      EnterSafeMode();
      LogSafeMode(/*always=*/false);
      LOG_INFO("safe mode entered by={}", caller.user.name);
      break;
    case SafeModeAction::kLeave:
    case SafeModeAction::kForceExit:
      RETURN_IF_ERROR(CheckSuperuser(
          caller, action == SafeModeAction::kLeave ? "safemode_leave" : "safemode_force_exit"));
      {
        WriterLock lock(mu_);
        blocks_->LeaveSafeMode();
      }
      LogSafeMode(/*always=*/true);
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

void Namesystem::LogSafeMode(bool always) {
  if (!MayLog()) return;
  WriterLock lock(mu_);
  const bool on = InManualSafeMode();
  if (state_.feature_level < kDecisionsLevel || (on == state_.decisions.safe_mode && !always))
    return;
  proto::edits::EditOp op;
  op.set_set_safe_mode(on);
  IgnoreError(Log(&op), "our turn has ended, and the next active has been told as well");
}

void Namesystem::ObeySafeMode() {
  state_.decisions.safe_mode ? blocks_->EnterSafeMode() : blocks_->EndManualSafeMode();
}

}  // namespace tusk::namenode
