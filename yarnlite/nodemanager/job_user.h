// The user that containers run as, and how the NodeManager shares its folders with that user.
//
// By default it is the NodeManager's own, and there is nothing to share. With the setuid helper
// (executor_main.cc) it is tusk-job, and the NodeManager is a member of that user's group. Nothing
// changes its owner: all below the local and log directories inherits the group, which may read.
// Folders that jobs write to are sticky, and are opened only when the NodeManager's own entries are
// in them. So no job can put a link where the NodeManager will write, or serve files from.
//
// Threads: thread-safe; a value that is cheap to copy. Calls block on the disk or on the helper.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "common/base/status.h"

namespace tusk::yarnlite {

class JobUser {
 public:
  // The NodeManager's own user.
  JobUser() = default;
  // The user that the helper at `executor` changes to. Fails in the helper's words when it refuses.
  static StatusOr<JobUser> Behind(const std::string& executor);

  bool is_separate() const { return !executor_.empty(); }

  // Lets jobs into a local or log directory, and into what is made there from now on.
  Status Admit(const std::string& root) const;
  // Fails when a folder above `root` keeps jobs out.
  Status CheckReaches(const std::string& root) const;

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
  Status Run(std::vector<std::string> command) const;
  Status SetGroupAndMode(const std::string& path, mode_t mode) const;

  std::string executor_;
  gid_t group_ = 0;
};

}  // namespace tusk::yarnlite
