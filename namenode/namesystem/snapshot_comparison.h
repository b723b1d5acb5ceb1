// How a directory differs between two snapshots, or between one and today, a page at a time.
//
// Only inodes that have got a version in between can differ, so only these are looked at, and the
// entries of those that are directories. As in Hadoop, times are no difference, what is in a new or
// deleted directory is not listed, and a changed inode goes by its earlier path.
//
// Threads: not thread-safe. It lives for one page, under the namesystem's lock.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/protocol/snapshot.h"
#include "namenode/namesystem/directory.h"
#include "namenode/namesystem/permission.h"

namespace tusk::namenode {

// Where a comparison goes on. Inodes are compared in the order of their ids.
struct DiffPosition {
  InodeId inode;
  bool reported = false;    // Its own entry is on an earlier page.
  bool at_deleted = false;  // All that was created in it has been listed.
  std::string after;        // The name in it that was looked at last.
};

class SnapshotComparison {
 public:
  // `later` is null for today. A page ends when `most_steps` inodes have been looked at.
  SnapshotComparison(const Directory& directory, const PermissionChecker& checker, InodeId top,
                     const Snapshot& earlier, const Snapshot* later, int64_t most_steps)
      : directory_(directory),
        checker_(checker),
        top_(top),
        earlier_(earlier),
        later_(later),
        most_steps_(most_steps) {}

  // Appends the changes from `position` on, which lead from the earlier to the later, and moves the
  // position behind them. Returns whether more may follow. A user who may not read a changed
  // directory gets an error.
  StatusOr<bool> NextPage(DiffPosition* position, std::vector<ListedDiffEntry>* entries);

 private:
  // The lowest ids from `first` on, in order. They are all there are if `*complete` is set.
  std::vector<InodeId> Candidates(InodeId first, bool* complete) const;
  // Returns false when the page is full before the inode is done.
  StatusOr<bool> Compare(DiffPosition* position, std::vector<ListedDiffEntry>* entries);
  // Lists a child that the directory at `path` has, under that name, on one side only.
  Status ListChild(const Inode& child, const std::string& path, const DiffPosition& position,
                   std::vector<ListedDiffEntry>* entries);

  const Inode* View(const Snapshot* snapshot, InodeId id);
  bool IsBelowTop(const Snapshot* snapshot, InodeId id);
  // Whether the inode and all the directories that led to it at first are still below the top.
  bool IsInBoth(InodeId id);
  // The inode must be below the top.
  std::string PathIn(const Snapshot* snapshot, InodeId id);
  Status CheckMayRead(const Snapshot* snapshot, InodeId id);
  bool AttributesDiffer(const Inode& before, const Inode& after) const;
  bool is_full() const { return steps_ >= most_steps_; }

  const Directory& directory_;
  const PermissionChecker& checker_;
  const InodeId top_;
  const Snapshot& earlier_;
  const Snapshot* const later_;
  const int64_t most_steps_;
  int64_t steps_ = 0;
};

}  // namespace tusk::namenode
