// What the NameNode records for itself in extended attributes of the namespace "system", which no
// client sees or sets: storage policies, and a rolling upgrade. Their edit is SetXAttr, so earlier
// releases keep them without knowing them.
//
// Threads: thread-safe. A function takes the context's lock itself, unless it requires it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "namenode/namesystem/op_context.h"

namespace tusk::namenode::ops {

// The id 0 takes the policy away.
Status SetStoragePolicy(OpContext& ns, const Caller& caller, const std::string& path, int32_t id)
    EXCLUDES(ns.mu);
// The inode's own policy, else the one that it inherits.
int32_t StoragePolicyOf(const OpContext& ns, const Inode& inode, int32_t inherited)
    REQUIRES_SHARED(ns.mu);
// The policy of what the path leads to; 0 if neither that nor a directory above it has one.
int32_t StoragePolicyAt(const OpContext& ns, const ResolvedPath& path) REQUIRES_SHARED(ns.mu);
// Whether the caller may give the directory an erasure coding policy.
Status CheckMaySetCodingPolicy(const OpContext& ns, const Caller& caller, const std::string& path)
    EXCLUDES(ns.mu);

// When the rolling upgrade began; empty if none is in progress.
std::optional<int64_t> RollingUpgradeStart(const OpContext& ns) EXCLUDES(ns.mu);
// Logs its start, or with an empty time its end. It does so in safe mode too.
Status SetRollingUpgradeStart(OpContext& ns, std::optional<int64_t> time_ms) EXCLUDES(ns.mu);

}  // namespace tusk::namenode::ops
