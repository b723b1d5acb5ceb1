// What a NameNode says of snapshots: where they may be taken, which there are, and how two differ.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/protocol/file_status.h"

namespace tusk {

struct SnapshottableDirectory {
  FileStatus status;        // Its name is that of the directory; the root has none.
  std::string parent_path;  // Empty for the root.
  int32_t snapshots = 0;
  int32_t snapshot_quota = 0;
};

struct SnapshotStatus {
  FileStatus status;        // Its name is that of the snapshot.
  std::string parent_path;  // the snapshottable directory
  int32_t id = 0;
};

// The values are the labels of the wire and of `hdfs snapshotDiff`.
enum class DiffType : char { kCreate = '+', kDelete = '-', kModify = 'M', kRename = 'R' };

// Paths are relative to the directory that is compared, which itself has the empty one.
struct DiffEntry {
  DiffType type = DiffType::kModify;
  std::string path;
  std::string target;  // of a rename

  bool operator==(const DiffEntry&) const = default;
};

struct SnapshotDiff {
  std::string root;  // the snapshottable directory
  std::string from;  // Empty: the directory as it is now.
  std::string to;
  std::vector<DiffEntry> entries;
};

// A client puts the pages of a difference together by these ids.
struct ListedDiffEntry {
  DiffEntry entry;
  InodeId directory;  // in which it was created, deleted or renamed; of a modified inode, its own
  InodeId inode;
  // Hadoop's name for a mark that modified directories and renames have.
  bool is_reference = false;
};

// A part of a difference. Its entries lead from the earlier snapshot to the later one, whichever was
// named first. A page may be empty and yet not the last.
struct SnapshotDiffPage {
  std::string root;
  bool from_earlier = true;
  std::vector<ListedDiffEntry> entries;
  std::string next;  // The cursor that asks for the next page; empty after the last.
};

}  // namespace tusk
