// The directories of dfs.namenode.name.dir: which holds the newest namespace, and how the others
// become its copies.
//
// On disk: <dir>/history gets a random line whenever the set of directories in use may have changed. So
//          the history of a directory that was left out is the beginning of the others', and directories
//          that were used apart have histories that fork (docs/formats/version.md).
//          <dir>/current.previous/ is what the directory held before it was last filled.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/io/env.h"
#include "common/protocol/ids.h"
#include "namenode/edits/mirrored_env.h"

namespace tusk::namenode {

// Returns the last edit of a name directory, or why no NameNode can start on it.
using ExamineNameDir = std::function<StatusOr<TxId>(const std::string& dir)>;

struct NewestNameDir {
  std::string dir;
  Status damage;  // If it is damaged, the others must stay as they are.
};

// Changes nothing. If no directory holds a namespace, it returns the first. `examine` is asked only if they
// differ. kFailedPrecondition if they hold different namespaces, or if each may have edits that
// another lacks.
StatusOr<NewestNameDir> FindNewestNameDir(Env* env, const std::vector<std::string>& dirs,
                                          const ExamineNameDir& examine);

// Name directories that are equal, and stay so while they are changed through env().
//
// Owns:    the locks of all directories but the source.
// Threads: thread-safe.
class NameDirMirror {
 public:
  // Makes all of `dirs` copies of `source`, which is one of them and locked by the caller. They exist.
  static StatusOr<std::unique_ptr<NameDirMirror>> Open(Env* disk, const std::string& source,
                                                       const std::vector<std::string>& dirs);

  // Takes paths in the source.
  Env* env() const { return mirrored_ != nullptr ? mirrored_.get() : disk_; }
  // Those that have not failed; at least one.
  std::vector<std::string> ActiveDirs() const;

 private:
  NameDirMirror(Env* disk, std::string source) : disk_(disk), source_(std::move(source)) {}

  Status MarkNewer(const std::vector<std::string>& dirs);

  Env* const disk_;
  const std::string source_;
  std::string history_;  // After Open it changes only under the lock of mirrored_.
  std::vector<std::unique_ptr<FileLock>> locks_;
  std::unique_ptr<MirroredEnv> mirrored_;  // null for a single directory
};

}  // namespace tusk::namenode
