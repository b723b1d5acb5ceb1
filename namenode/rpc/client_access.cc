// Who may call the methods of ClientProtocol in secure mode. One that is declared nowhere is refused.
#include "namenode/rpc/service_methods.h"

namespace tusk::namenode {

void DeclareClientAccess(CallTable* table) {
  // These reveal nothing about anybody's files.
  table->Allow(Access::kUser,
               {"getServerDefaults", "getFsStats", "getFsReplicatedBlockStats",
                "getFsECBlockGroupStats", "getHAServiceState", "msync", "upgradeStatus",
                "getDataEncryptionKey", "getStoragePolicies", "listEncryptionZones", "getEZForPath",
                "getErasureCodingPolicies", "getErasureCodingPolicy"});
  // Only the superuser may do more than ask.
  table->Allow(Access::kUser, {"setSafeMode"});

  // These check permissions.
  table->Allow(Access::kOwner, {"getFileInfo", "getFileLinkInfo", "getLocatedFileInfo",
                                "getBlockLocations", "getListing", "getBatchedListing",
                                "getContentSummary", "getQuotaUsage", "isFileClosed", "checkAccess",
                                "getPreferredBlockSize", "getEnclosingRoot", "reportBadBlocks"});
  table->Allow(Access::kOwner,
               {"create", "append", "truncate", "concat", "recoverLease", "mkdirs", "rename",
                "rename2", "delete", "setReplication", "setPermission", "setOwner", "setTimes"});
  table->Allow(Access::kOwner, {"getAclStatus", "setAcl", "modifyAclEntries", "removeAclEntries",
                                "removeDefaultAcl", "removeAcl", "getXAttrs", "listXAttrs",
                                "setXAttr", "removeXAttr", "getStoragePolicy", "setStoragePolicy",
                                "unsetStoragePolicy", "setErasureCodingPolicy"});
  table->Allow(Access::kOwner,
               {"createSnapshot", "renameSnapshot", "deleteSnapshot", "getSnapshottableDirListing",
                "getSnapshotListing", "getSnapshotDiffReport", "getSnapshotDiffReportListing"});
  // These check that the caller holds the lease.
  table->Allow(Access::kOwner,
               {"addBlock", "abandonBlock", "complete", "fsync", "getAdditionalDatanode",
                "updateBlockForPipeline", "updatePipeline", "renewLease"});

  table->Allow(Access::kAdministrator,
               {"setQuota", "allowSnapshot", "disallowSnapshot", "listOpenFiles",
                "listCorruptFileBlocks", "getCurrentEditLogTxid", "getEditsFromTxid",
                "saveNamespace", "rollEdits", "restoreFailedStorage", "finalizeUpgrade"});
  table->Allow(Access::kAdministrator,
               {"getDatanodeReport", "getDatanodeStorageReport", "getSlowDatanodeReport",
                "setBalancerBandwidth", "tuskBalance", "tuskSetMaintenance", "tuskListMaintenance",
                "tuskListWaitingRecoveries", "tuskGiveUp"});
}

}  // namespace tusk::namenode
