// The operations of a NameNode's core under the names of ClientProtocol, for tests in one process.
#pragma once

#include "namenode/namesystem/ops/operations.h"
#include "tests/model/perform.h"

namespace tusk::model {

struct CoreCalls {
  namenode::OpContext& ns;
  const namenode::Caller& caller;

  StatusOr<bool> Mkdirs(const std::string& path, FsPermission masked, FsPermission unmasked,
                        bool create_parent) const {
    return namenode::ops::Mkdirs(ns, caller, path, masked, create_parent, unmasked);
  }
#define TUSK_FORWARD(Method)                                \
  auto Method(const auto&... arguments) const {             \
    return namenode::ops::Method(ns, caller, arguments...); \
  }
  TUSK_FORWARD(ChangeAcl)
  TUSK_FORWARD(CheckAccess)
  TUSK_FORWARD(Concat)
  TUSK_FORWARD(CreateSnapshot)
  TUSK_FORWARD(Delete)
  TUSK_FORWARD(DeleteSnapshot)
  TUSK_FORWARD(GetAclStatus)
  TUSK_FORWARD(GetContentSummary)
  TUSK_FORWARD(GetFileInfo)
  TUSK_FORWARD(GetListing)
  TUSK_FORWARD(GetSnapshotDiff)
  TUSK_FORWARD(GetXAttrs)
  TUSK_FORWARD(RemoveXAttr)
  TUSK_FORWARD(Rename)
  TUSK_FORWARD(Rename2)
  TUSK_FORWARD(RenameSnapshot)
  TUSK_FORWARD(SetOwner)
  TUSK_FORWARD(SetPermission)
  TUSK_FORWARD(SetQuota)
  TUSK_FORWARD(SetReplication)
  TUSK_FORWARD(SetSnapshottable)
  TUSK_FORWARD(SetTimes)
  TUSK_FORWARD(SetXAttr)
  TUSK_FORWARD(Truncate)
#undef TUSK_FORWARD
};

// `caller` stands for the operation's user.
inline Answer PerformOnCore(namenode::OpContext& ns, const namenode::Caller& caller,
                            const Operation& op) {
  const CoreCalls calls{ns, caller};
  return Perform(calls, op);
}

}  // namespace tusk::model
