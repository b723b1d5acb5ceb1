// The user that containers run as, and how the NodeManager shares its folders with that user.
//
// By default it is the NodeManager's own, and there is nothing to share. With the setuid helper it
// is one of these:
//   shared    tusk-job. The NodeManager is in its group, which all files below the local and log
//             directories inherit.
//   per user  a reserved id for each cluster user. An ACL, which all files below that user's folders
//             inherit, names this id and the NodeManager's.
// Either way nothing changes its owner, and a mode's group bits say what the other side may do.
// Folders that jobs write to are sticky, and are opened only when the NodeManager's own entries are
// in them. So no job can put a link where the NodeManager will write, or serve files from.
//
// Threads: thread-safe; a value that is cheap to copy. Calls block on the disk or on the helper.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "yarnlite/nodemanager/container_executor.h"

namespace tusk::yarnlite {

class JobUser {
 public:
  // The NodeManager's own user.
  JobUser() = default;
  // Both try the helper at `executor`, and fail in its words when it refuses.
  static StatusOr<JobUser> Shared(const std::string& executor);
  static StatusOr<JobUser> PerUser(const std::string& executor, const std::string& trial_user);

  bool is_separate() const { return executor_ != nullptr; }
  bool is_per_user() const { return is_separate() && !shared_group_; }

  // What the launcher has to be given to run `command` as a job of `user`.
  StatusOr<std::vector<std::string>> CommandOf(const std::string& user,
                                               std::vector<std::string> command) const;

  // Lets jobs into a local or log directory.
  Status Admit(const std::string& root) const;
  // Fails when `folder` or one above it keeps the jobs of `user` out.
  Status CheckReaches(const std::string& user, const std::string& folder) const;
  // Makes the folder `below` ("/a" or "/a/b") for the jobs of `user` in each of the local or log
  // directories `roots`, and returns those in which that worked. Nothing may be made in it before.
  StatusOr<std::vector<std::string>> PrepareDirs(const std::string& user,
                                                 const std::vector<std::string>& roots,
                                                 const std::string& below) const;

  // Fails unless `folder` is one that the NodeManager made, and not a job's link or folder.
  Status CheckOurs(const std::string& folder) const;
  // Lets jobs add entries to a folder of ours, after making the entries that must stay ours: empty
  // files that jobs may write to, and, for names that end in '/', folders that they may only read.
  Status LetWrite(const std::string& folder, const std::vector<std::string>& reserved = {}) const;
  // Lets jobs read and run a file or tree of ours as far as we can, and change none of it. They
  // must not be able to write below `path` before.
  Status LetRead(const std::string& path) const;

  // Removes a tree in which jobs may have written. What cannot be removed is logged.
  void RemoveTree(const std::string& path) const;

 private:
  Status Run(const std::string& user, std::vector<std::string> command) const;
  Status MakeFolderOf(const std::string& user, const std::string& folder) const;
  void RemoveAs(uid_t owner, const std::string& path) const;
  Status SetGroupAndMode(const std::string& path, mode_t mode) const;

  std::shared_ptr<ContainerExecutor> executor_;
  std::optional<gid_t> shared_group_;
};

}  // namespace tusk::yarnlite
