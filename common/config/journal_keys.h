// Keys of hdfs-site.xml about the edit log on JournalNodes.
//
// A new key is declared here and entered in the list at the end (a test compares the two).
#pragma once

#include <chrono>

#include "common/config/config_key.h"

namespace tusk::keys {

using namespace std::chrono_literals;  // NOLINT: the defaults read as 10s

inline constexpr StringKey kSharedEditsDir{
    .name = "dfs.namenode.shared.edits.dir",
    .doc =
        "qjournal://host1:8485;host2:8485;host3:8485/NAME: the JournalNodes that keep the edit "
        "log; empty: it lies in dfs.namenode.name.dir."};
inline constexpr StringKey kJournalNodeRpcAddress{
    .name = "dfs.journalnode.rpc-address",
    .fallback = "0.0.0.0:8485",
    .doc = "host:port where a JournalNode is reached by NameNodes and by its peers (gRPC)."};
inline constexpr StringKey kJournalNodeEditsDir{
    .name = "dfs.journalnode.edits.dir",
    .fallback = "${hadoop.tmp.dir}/dfs/journalnode",
    .doc = "Where a JournalNode keeps its journals, each in a folder of its name."};
inline constexpr DurationKey kJournalNodeLease{
    .name = "tusk.journalnode.lease",
    .fallback = 2s,
    .min = 200ms,
    .max = 60s,
    .doc = "How long a JournalNode keeps its vote for a NameNode that it does not hear."};
inline constexpr BoolKey kStateContext{
    .name = "dfs.namenode.state.context.enabled",
    .fallback = false,
    .doc = "Whether a NameNode's answers carry the number of the last edit it has applied."};

inline constexpr KeyRef kJournalKeys[] = {
    &kSharedEditsDir,   &kJournalNodeRpcAddress, &kJournalNodeEditsDir,
    &kJournalNodeLease, &kStateContext,
};

}  // namespace tusk::keys
