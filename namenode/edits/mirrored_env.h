// Several directories that are kept equal: what is done below the first is done below each.
//
// A change returns when every directory has it, so a sync makes it durable in all. Reads go to the
// first directory that answers. All paths must lie in the first directory, or be that directory.
//
// Owns:    which directories have failed. Borrows the disk below; it outlives this, as this does its files.
// Threads: thread-safe. fd() of its files is -1.
// Fails:   a directory that fails where another succeeds is not used again. An error of all is the caller's.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/concurrent/mutex.h"
#include "common/io/env.h"

namespace tusk::namenode {

class MirroredEnv final : public Env {
 public:
  // Durably marks these directories as newer than the others. No call succeeds without a failed
  // directory until this has.
  using MarkNewer = std::function<Status(const std::vector<std::string>& dirs)>;

  // `dirs` are equal.
  MirroredEnv(Env* below, std::vector<std::string> dirs, MarkNewer mark_newer);

  // Never empty.
  std::vector<std::string> ActiveDirs() const EXCLUDES(mu_);

  using Env::Open;
  StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode,
                                       int permissions) override;
  StatusOr<FileInfo> Stat(const std::string& path) override;
  StatusOr<std::vector<DirEntry>> List(const std::string& dir) override;
  Status MakeDir(const std::string& dir) override;
  Status MakeDirs(const std::string& dir) override;
  Status Remove(const std::string& path) override;
  Status Rename(const std::string& from, const std::string& to) override;
  Status HardLink(const std::string& existing, const std::string& link) override;
  Status SyncDir(const std::string& dir) override;
  // Of the disk with the most free space.
  StatusOr<DiskSpace> Space(const std::string& path) override;
  StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

 private:
  class MirroredFile;
  // Is given the index of a directory.
  using Step = std::function<Status(size_t)>;

  std::string PathIn(size_t index, const std::string& path) const;
  std::vector<size_t> ActiveIndexes() const EXCLUDES(mu_);
  Status InEach(const Step& step) EXCLUDES(mu_);
  template <typename Read>
  auto InFirst(const Read& read) -> decltype(read(0));
  // `errors` has an entry for each directory. Returns one of them if no active directory is without.
  Status DropFailed(const std::vector<Status>& errors) EXCLUDES(mu_);

  Env* const below_;
  const std::vector<std::string> dirs_;
  const MarkNewer mark_newer_;

  mutable Mutex mu_;  // held over mark_newer_
  std::vector<size_t> active_ GUARDED_BY(mu_);
};

}  // namespace tusk::namenode
