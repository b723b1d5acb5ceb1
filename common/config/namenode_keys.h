// Keys of hdfs-site.xml about the NameNode itself: its names, log, image and permissions.
//
// A new key is declared here and entered in the list at the end (a test compares the two).
// hdfs_keys.h joins the lists from which conf/hdfs-default.xml is generated.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/config/config_key.h"

namespace tusk::keys {

using namespace std::chrono_literals;  // NOLINT: the defaults read as 10s

inline constexpr ListKey kNameservices{
    .name = "dfs.nameservices",
    .doc =
        "Nameservices. dfs.ha.namenodes.NS lists the ids of the NameNodes of each; a key that ends "
        "in "
        "the two, such as dfs.namenode.rpc-address.NS.NN, is for that NameNode alone."};
inline constexpr StringKey kHaNamenodeId{
    .name = "dfs.ha.namenode.id",
    .doc =
        "Which NameNode of its nameservice a process is; empty: the one whose address is this "
        "machine's."};
inline constexpr StringKey kNameNodeRpcAddress{
    .name = "dfs.namenode.rpc-address",
    .doc = "host:port of the NameNode's RPC; empty: the authority of fs.defaultFS."};
inline constexpr StringKey kNameNodeRpcBindHost{
    .name = "dfs.namenode.rpc-bind-host",
    .doc = "Address the NameNode's RPC listens on; empty: that of its address."};
inline constexpr StringKey kNameNodeHttpBindHost{
    .name = "dfs.namenode.http-bind-host",
    .doc = "Address the NameNode's web page is served on; empty: that of its address."};
inline constexpr StringKey kNameNodeHttpAddress{
    .name = "dfs.namenode.http-address",
    .fallback = "0.0.0.0:9870",
    .doc = "host:port of the NameNode's web pages, metrics and fsck."};
inline constexpr StringKey kNameNodeLinkAddress{
    .name = "tusk.namenode.link.address",
    .doc =
        "host:port where DataNodes reach the NameNode (gRPC); empty: the RPC address's host, port "
        "8021."};
inline constexpr ListKey kNameDirs{.name = "dfs.namenode.name.dir",
                                   .fallback = "file://${hadoop.tmp.dir}/dfs/name",
                                   .doc = "Directories of the namespace. Each holds a whole copy."};
inline constexpr StringKey kNameDirMode{.name = "dfs.namenode.storage.dir.perm",
                                        .fallback = "700",
                                        .doc =
                                            "Permissions of the name directory. Anyone who can "
                                            "enter it can read the names of all files."};
inline constexpr ListKey kEditsDirs{
    .name = "dfs.namenode.edits.dir",
    .fallback = "${dfs.namenode.name.dir}",
    .doc = "More directories that count as those of dfs.namenode.name.dir."};
inline constexpr BoolKey kReformatDisabled{
    .name = "dfs.reformat.disabled",
    .fallback = false,
    .doc = "Whether -format leaves a directory alone that holds a namespace, -force or not."};
inline constexpr BoolKey kFormatAllowed{.name = "dfs.namenode.support.allow.format",
                                        .fallback = true,
                                        .doc = "Whether -format does anything at all."};
inline constexpr IntKey kNameNodeHandlers{
    .name = "dfs.namenode.handler.count",
    .fallback = 10,
    .min = 1,
    .max = 1000,
    .doc = "Threads for calls that may take long; fast calls need none."};
inline constexpr IntKey kRetryCacheEntries{.name = "tusk.namenode.retry-cache.entries",
                                           .fallback = 1000000,
                                           .min = 1000,
                                           .doc = "Answers kept for clients that repeat a call."};
inline constexpr DurationKey kCheckpointPeriod{.name = "dfs.namenode.checkpoint.period",
                                               .fallback = 1h,
                                               .min = 1s,
                                               .unit = TimeUnit::kSeconds,
                                               .doc = "Longest time between two checkpoints."};
inline constexpr IntKey kCheckpointTxns{.name = "dfs.namenode.checkpoint.txns",
                                        .fallback = 1000000,
                                        .min = 1,
                                        .doc = "Edits after which a checkpoint is written."};
inline constexpr SizeKey kResourceReserved{
    .name = "dfs.namenode.resource.du.reserved",
    .fallback = 100 * kMiB,
    .min = 0,
    .doc = "The NameNode is read-only while its disk has less free space than this."};
inline constexpr DurationKey kResourceCheckInterval{
    .name = "dfs.namenode.resource.check.interval",
    .fallback = 5s,
    .min = 100ms,
    .doc = "How often the NameNode checks the free space on its disk."};
inline constexpr IntKey kMaxComponentLength{
    .name = "dfs.namenode.fs-limits.max-component-length",
    .fallback = 255,
    .min = 0,
    .max = INT32_MAX,
    .doc =
        "Longest name of a file or directory, in bytes of UTF-8; 0: no bound but that of a path, "
        "8000 characters."};
inline constexpr IntKey kMaxDirectoryItems{.name = "dfs.namenode.fs-limits.max-directory-items",
                                           .fallback = 1048576,
                                           .min = 1,
                                           .max = 6400000,
                                           .doc = "Most entries of one directory."};
inline constexpr BoolKey kAclsEnabled{
    .name = "dfs.namenode.acls.enabled",
    .fallback = true,
    .doc = "Whether ACLs may be set and read. Those that exist always count."};
inline constexpr BoolKey kXAttrsEnabled{.name = "dfs.namenode.xattrs.enabled",
                                        .fallback = true,
                                        .doc = "Whether extended attributes may be set and read."};
inline constexpr IntKey kMaxXAttrs{.name = "dfs.namenode.fs-limits.max-xattrs-per-inode",
                                   .fallback = 32,
                                   .min = 0,
                                   .max = 1000000,
                                   .doc = "Most extended attributes of one file or directory."};
inline constexpr IntKey kMaxXAttrBytes{
    .name = "dfs.namenode.fs-limits.max-xattr-size",
    .fallback = 16384,
    .min = 0,
    .max = 1000000,
    .doc =
        "Most bytes of one extended attribute, its name included. All of one inode together have "
        "at most 1 MB."};
inline constexpr IntKey kMaxSnapshots{.name = "dfs.namenode.snapshot.max.limit",
                                      .fallback = 65536,
                                      .min = 0,
                                      .max = 100000000,
                                      .doc = "Most snapshots of one directory."};
inline constexpr SizeKey kMinBlockSize{.name = "dfs.namenode.fs-limits.min-block-size",
                                       .fallback = 1 * kMiB,
                                       .min = 0,
                                       .doc = "Smallest block size a file may ask for."};
inline constexpr IntKey kMaxBlocksPerFile{.name = "dfs.namenode.fs-limits.max-blocks-per-file",
                                          .fallback = 10000,
                                          .min = 1,
                                          .max = INT32_MAX,
                                          .doc = "Most blocks of one file."};
inline constexpr DurationKey kAccessTimePrecision{.name = "dfs.namenode.accesstime.precision",
                                                  .fallback = 1h,
                                                  .min = Duration(0),
                                                  .doc = "Precision of access times; 0: not kept."};
inline constexpr BoolKey kPermissionsEnabled{
    .name = "dfs.permissions.enabled", .fallback = true, .doc = "Whether permissions are checked."};
inline constexpr BoolKey kProtectSubdirectories{
    .name = "dfs.protected.subdirectories.enable",
    .fallback = false,
    .doc = "Whether the contents of fs.protected.directories are protected too."};
inline constexpr StringKey kSuperuserGroup{.name = "dfs.permissions.superusergroup",
                                           .fallback = "supergroup",
                                           .doc = "Members of this group are superusers."};
inline constexpr IntKey kListLimit{.name = "dfs.ls.limit",
                                   .fallback = 1000,
                                   .min = 1,
                                   .max = INT32_MAX,
                                   .doc = "Entries in one page of a directory listing."};
inline constexpr DurationKey kLeaseSoftLimit{
    .name = "tusk.namenode.lease.soft-limit",
    .fallback = 60s,
    .min = 1ms,
    .doc = "Another writer may take over a file whose lease has not been renewed for this long."};
inline constexpr DurationKey kLeaseHardLimit{
    .name = "dfs.namenode.lease-hard-limit-sec",
    .fallback = 20min,
    .min = 1ms,
    .unit = TimeUnit::kSeconds,
    .doc = "The NameNode closes a file whose lease has not been renewed for this long."};

inline constexpr KeyRef kNameNodeKeys[] = {
    &kNameservices,          &kHaNamenodeId,        &kNameNodeRpcAddress,    &kNameNodeRpcBindHost,
    &kNameNodeHttpBindHost,  &kNameNodeHttpAddress, &kNameNodeLinkAddress,   &kNameDirs,
    &kNameDirMode,           &kEditsDirs,           &kReformatDisabled,      &kFormatAllowed,
    &kNameNodeHandlers,      &kRetryCacheEntries,   &kCheckpointPeriod,      &kCheckpointTxns,
    &kMaxComponentLength,    &kMaxDirectoryItems,   &kMinBlockSize,          &kMaxBlocksPerFile,
    &kAccessTimePrecision,   &kPermissionsEnabled,  &kSuperuserGroup,        &kListLimit,
    &kLeaseSoftLimit,        &kLeaseHardLimit,      &kProtectSubdirectories, &kResourceReserved,
    &kResourceCheckInterval, &kAclsEnabled,         &kXAttrsEnabled,         &kMaxXAttrs,
    &kMaxXAttrBytes,         &kMaxSnapshots,
};

}  // namespace tusk::keys
