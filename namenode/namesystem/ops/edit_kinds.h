// The kinds of edit. Each has three functions, which are written beside its operation:
//
//   Check      whether it fits the state, as a whole, before anything changes: kDataLoss if not
//   Apply      what it does to names and blocks, live and in replay; it has been checked
//   Describe   what it does, in a few words for people: "create of /a/b"
//
// None of them looks at a clock, the configuration or a permission: all they need is in the edit.
#pragma once

#include <string>

#include "common/base/status.h"
#include "namenode/blocks/block_changes.h"
#include "namenode/namesystem/namespace_state.h"
#include "proto/tusk/edits.pb.h"

namespace tusk::namenode::ops {

namespace edits = proto::edits;

// These two are plain values in EditOp.
struct FeatureLevelEdit {
  int32_t level = 0;
};
struct SafeModeEdit {
  bool on = false;
};

// For each kind: its type, its case in EditOp, and how it is taken out of an EditOp called `op`.
#define TUSK_EDIT_KINDS(KIND)                                                                    \
  KIND(edits::MakeDirectories, kMakeDirectories, op.make_directories())                          \
  KIND(edits::CreateFile, kCreateFile, op.create_file())                                         \
  KIND(edits::AddBlock, kAddBlock, op.add_block())                                               \
  KIND(edits::AbandonBlock, kAbandonBlock, op.abandon_block())                                   \
  KIND(edits::UpdateLastBlock, kUpdateLastBlock, op.update_last_block())                         \
  KIND(edits::CloseFile, kCloseFile, op.close_file())                                            \
  KIND(edits::ReopenFile, kReopenFile, op.reopen_file())                                         \
  KIND(edits::AllocateGenerationStamp, kAllocateGenerationStamp, op.allocate_generation_stamp()) \
  KIND(edits::StartRecovery, kStartRecovery, op.start_recovery())                                \
  KIND(edits::SynchronizeBlock, kSynchronizeBlock, op.synchronize_block())                       \
  KIND(edits::Rename, kRename, op.rename())                                                      \
  KIND(edits::Delete, kDelete, op.delete_())                                                     \
  KIND(edits::SetReplication, kSetReplication, op.set_replication())                             \
  KIND(edits::SetPermission, kSetPermission, op.set_permission())                                \
  KIND(edits::SetOwner, kSetOwner, op.set_owner())                                               \
  KIND(edits::SetTimes, kSetTimes, op.set_times())                                               \
  KIND(edits::RegisterDatanode, kRegisterDatanode, op.register_datanode())                       \
  KIND(edits::SkipIds, kSkipIds, op.skip_ids())                                                  \
  KIND(edits::ReleaseReplicas, kReleaseReplicas, op.release_replicas())                          \
  KIND(FeatureLevelEdit, kRaiseFeatureLevel, FeatureLevelEdit{op.raise_feature_level()})         \
  KIND(SafeModeEdit, kSetSafeMode, SafeModeEdit{op.set_safe_mode()})                             \
  KIND(edits::SetRetired, kSetRetired, op.set_retired())                                         \
  KIND(edits::SetMaintenance, kSetMaintenance, op.set_maintenance())                             \
  KIND(edits::ChangeTokens, kChangeTokens, op.change_tokens())                                   \
  KIND(edits::SetQuota, kSetQuota, op.set_quota())                                               \
  KIND(edits::SetAcl, kSetAcl, op.set_acl())                                                     \
  KIND(edits::SetXAttr, kSetXattr, op.set_xattr())                                               \
  KIND(edits::Truncate, kTruncate, op.truncate())                                                \
  KIND(edits::Concat, kConcat, op.concat())                                                      \
  KIND(edits::SetSnapshottable, kSetSnapshottable, op.set_snapshottable())                       \
  KIND(edits::CreateSnapshot, kCreateSnapshot, op.create_snapshot())                             \
  KIND(edits::RenameSnapshot, kRenameSnapshot, op.rename_snapshot())                             \
  KIND(edits::DeleteSnapshot, kDeleteSnapshot, op.delete_snapshot())                             \
  KIND(edits::RecoverRetainedBlock, kRecoverRetainedBlock, op.recover_retained_block())          \
  KIND(edits::CompleteRetainedBlock, kCompleteRetainedBlock, op.complete_retained_block())

#define TUSK_DECLARE_EDIT(Edit, op_case, value)                             \
  Status Check(const Edit& op, const NamespaceState& state);                \
  void Apply(const Edit& op, NamespaceState* state, BlockChanges* changes); \
  std::string Describe(const Edit& op, const NamespaceState& state);
TUSK_EDIT_KINDS(TUSK_DECLARE_EDIT)
#undef TUSK_DECLARE_EDIT

// Copies into `answer` what a retry of the call needs to be answered alike, and no more: entries of
// the retry cache stay for minutes, a million of them. Most kinds need nothing.
template <class Edit>
void KeepForRetry(const Edit& /*op*/, edits::EditOp* /*answer*/) {}
void KeepForRetry(const edits::CreateFile& op, edits::EditOp* answer);
void KeepForRetry(const edits::ReopenFile& op, edits::EditOp* answer);
void KeepForRetry(const edits::Truncate& op, edits::EditOp* answer);
void KeepForRetry(const edits::CreateSnapshot& op, edits::EditOp* answer);

}  // namespace tusk::namenode::ops
