// getFileInfo, getListing and the other looks at one path.
#include <algorithm>

#include "namenode/namesystem/ops/shared.h"

namespace tusk::namenode::ops {
namespace {

// No snapshot can be taken of what is in a snapshot, and ".snapshot" belongs to nobody.
FileStatus StatusAt(const Directory& directory, const ResolvedPath& path, const Inode& inode,
                    std::string_view name) {
  if (path.is_snapshot_list()) return {.type = FileType::kDirectory, .file_id = InodeId(-1)};
  FileStatus status = directory.StatusOf(inode, name);
  if (path.in_snapshots) status.flags &= ~kSnapshotEnabled;
  return status;
}

DirectoryListing ListSnapshotNames(const OpContext& ns, const Inode& inode,
                                   const std::string& start_after) REQUIRES_SHARED(ns.mu) {
  DirectoryListing listing;
  if (!inode.snapshottable) return listing;
  const Snapshots& snapshots = ns.state.directory.snapshots();
  const auto& names = snapshots.directories().at(inode.id).by_name;
  auto at = names.upper_bound(start_after);
  for (; at != names.end() && std::ssize(listing.entries) < ns.options().list_limit; ++at) {
    const Inode* const root = snapshots.View(inode.id, *at->second);
    if (root == nullptr) continue;  // Its record was lost from a damaged image.
    listing.entries.push_back(ns.state.directory.StatusOf(*root, at->first));
    listing.entries.back().flags &= ~kSnapshotEnabled;
  }
  listing.remaining_entries = static_cast<int32_t>(std::distance(at, names.end()));
  return listing;
}

// One page of a directory. With `blocks` it ends early, once it has as many locations as it may have
// entries. In a snapshot the remaining entries are counted only up to one more page.
DirectoryListing ListEntries(const OpContext& ns, const ResolvedPath& path,
                             const std::string& start_after, std::vector<FileBlocks>* blocks)
    REQUIRES_SHARED(ns.mu) {
  const Directory& directory = ns.state.directory;
  const Inode& inode = *path.last();
  const int32_t limit = ns.options().list_limit;
  DirectoryListing listing;
  int64_t locations = 0;
  directory.VisitChildren(path.snapshot, inode.id, start_after, [&](const Inode& child) {
    if (std::ssize(listing.entries) >= limit || locations >= limit) {
      return path.snapshot != nullptr && ++listing.remaining_entries < limit;
    }
    listing.entries.push_back(StatusAt(directory, path, child, directory.NameOf(child)));
    if (blocks == nullptr) return true;
    blocks->push_back(BlocksOf(ns, child, path));
    locations += static_cast<int64_t>(child.blocks.size()) * child.replication;
    return true;
  });
  if (path.snapshot == nullptr) {
    listing.remaining_entries =
        static_cast<int32_t>(directory.ChildCount(inode) -
                             directory.ChildPosition(inode, start_after) - listing.entries.size());
  }
  return listing;
}

}  // namespace

StatusOr<std::optional<FileStatus>> GetFileInfo(OpContext& ns, const Caller& caller,
                                                const std::string& path) {
  ReaderLock lock(ns.mu);
  auto resolved = ns.ResolveToRead(path);
  if (!resolved.ok()) {
    if (resolved.status().code() == Code::kNotFound) return std::optional<FileStatus>();
    return std::move(resolved).status();
  }
  // To the superuser a path that leads through a file is just missing, as in Hadoop.
  const PermissionChecker checker = ns.Checker(caller);
  if (!checker.may_do_anything()) RETURN_IF_ERROR(checker.CheckTraverse(*resolved));
  if (!resolved->exists()) return std::optional<FileStatus>();
  return std::optional(StatusAt(ns.state.directory, *resolved, *resolved->last(), ""));
}

StatusOr<std::optional<FileStatus>> GetLocatedFileInfo(OpContext& ns, const Caller& caller,
                                                       const std::string& path) {
  FileBlocks blocks;
  std::optional<FileStatus> status;
  {
    ReaderLock lock(ns.mu);
    auto resolved = ns.ResolveToRead(path);
    if (!resolved.ok()) {
      if (resolved.status().code() == Code::kNotFound) return status;
      return std::move(resolved).status();
    }
    const PermissionChecker checker = ns.Checker(caller);
    if (!checker.may_do_anything()) RETURN_IF_ERROR(checker.CheckTraverse(*resolved));
    if (!resolved->exists()) return status;
    const Inode& inode = *resolved->last();
    if (inode.is_file()) RETURN_IF_ERROR(checker.CheckPath(*resolved, FsAction::kRead));
    status = StatusAt(ns.state.directory, *resolved, inode, "");
    if (inode.directory) return status;
    blocks = BlocksOf(ns, inode, *resolved);
  }
  status->locations = Locate(ns, caller, blocks, 0, INT64_MAX);
  return status;
}

StatusOr<std::optional<DirectoryListing>> GetListing(OpContext& ns, const Caller& caller,
                                                     const std::string& path,
                                                     const std::string& start_after,
                                                     bool need_location) {
  DirectoryListing listing;
  std::vector<FileBlocks> blocks;  // of the entries, when their locations are wanted
  {
    ReaderLock lock(ns.mu);
    auto resolved = ns.ResolveToRead(path);
    if (!resolved.ok()) {
      if (resolved.status().code() == Code::kNotFound) return std::optional<DirectoryListing>();
      return std::move(resolved).status();
    }
    const PermissionChecker checker = ns.Checker(caller);
    RETURN_IF_ERROR(checker.CheckTraverse(*resolved));
    if (!resolved->exists()) return std::optional<DirectoryListing>();
    const Directory& directory = ns.state.directory;
    const Inode& inode = *resolved->last();
    if (inode.is_file()) {
      listing.entries.push_back(directory.StatusOf(inode, ""));
      if (need_location) blocks.push_back(BlocksOf(ns, inode, *resolved));
    } else {
      RETURN_IF_ERROR(checker.CheckPath(*resolved, FsAction::kReadExecute));
      listing = resolved->is_snapshot_list()
                    ? ListSnapshotNames(ns, inode, start_after)
                    : ListEntries(ns, *resolved, start_after, need_location ? &blocks : nullptr);
    }
  }
  for (size_t i = 0; i < blocks.size(); ++i) {
    FileStatus& entry = listing.entries[i];
    if (!entry.is_directory()) entry.locations = Locate(ns, caller, blocks[i], 0, INT64_MAX);
  }
  return std::optional(std::move(listing));
}

Status CheckAccess(OpContext& ns, const Caller& caller, const std::string& path, FsAction action) {
  ReaderLock lock(ns.mu);
  ASSIGN_OR_RETURN(const ResolvedPath resolved, ns.ResolveToRead(path));
  const PermissionChecker checker = ns.Checker(caller);
  RETURN_IF_ERROR(checker.CheckTraverse(resolved));
  if (!resolved.exists()) {
    return NotFoundError("Path not found: " + path, Reason::kFileNotFound);
  }
  return checker.CheckPath(resolved, action);
}

StatusOr<int64_t> GetPreferredBlockSize(OpContext& ns, const Caller& caller,
                                        const std::string& path) {
  ReaderLock lock(ns.mu);
  ASSIGN_OR_RETURN(const ResolvedPath resolved, ns.ResolveFile(path, /*to_read=*/true));
  RETURN_IF_ERROR(ns.Checker(caller).CheckTraverse(resolved));
  return resolved.last()->block_size;
}

StatusOr<bool> IsFileClosed(OpContext& ns, const Caller& caller, const std::string& path) {
  ReaderLock lock(ns.mu);
  ASSIGN_OR_RETURN(const ResolvedPath resolved, ns.ResolveFile(path, /*to_read=*/true));
  RETURN_IF_ERROR(ns.Checker(caller).CheckTraverse(resolved));
  return resolved.in_snapshots || !resolved.last()->open;
}

StatusOr<std::string> GetEnclosingRoot(OpContext& ns, const Caller& caller,
                                       const std::string& path) {
  ReaderLock lock(ns.mu);
  ASSIGN_OR_RETURN(const ResolvedPath resolved, ns.ResolveToRead(path));
  RETURN_IF_ERROR(ns.Checker(caller).CheckTraverse(resolved));
  if (!resolved.exists()) {
    return NotFoundError("File/Directory does not exist: " + path, Reason::kFileNotFound);
  }
  return std::string("/");
}

}  // namespace tusk::namenode::ops
