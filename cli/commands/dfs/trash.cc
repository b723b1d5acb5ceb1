// The trash of -rm, and -expunge, which empties it.
#include "cli/commands/dfs/trash.h"

#include <cstdio>

#include "cli/commands/dfs/shell_command.h"
#include "client/trash.h"
#include "common/base/clock.h"
#include "common/protocol/trash.h"

namespace tusk::cli {
namespace {

// One's own trash, seen by -expunge.
class ClientTrash final : public TrashStore {
 public:
  explicit ClientTrash(FileSystem* fs) : fs_(fs) {}

  StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    ASSIGN_OR_RETURN(const std::vector<FileEntry> entries, fs_->ListStatus(folder));
    std::vector<std::string> names;
    for (const FileEntry& entry : entries) {
      names.push_back(entry.path.substr(entry.path.rfind('/') + 1));
    }
    return names;
  }
  Status Rename(const std::string& path, const std::string& target) override {
    RETURN_IF_ERROR(fs_->Rename2(path, target, {}));
    std::printf("Created trash checkpoint: %s\n", target.c_str());
    return Status::Ok();
  }
  Status Delete(const std::string& path) override {
    RETURN_IF_ERROR(fs_->Delete(path, /*recursive=*/true).status());
    std::printf("Deleted trash checkpoint: %s\n", path.c_str());
    return Status::Ok();
  }

 private:
  FileSystem* const fs_;
};

}  // namespace

Status MoveToTrash(const PathItem& item) {
  FileSystem& fs = *item.fs;
  const std::string trash = TrashOf(fs);
  if (IsInTrash(trash, item.path)) {
    RETURN_IF_ERROR(fs.Delete(item.path, /*recursive=*/true).status());
    std::printf("Deleted %s\n", item.text.c_str());
    return Status::Ok();
  }
  ASSIGN_OR_RETURN(const std::string target, MoveToTrashAs(fs, item.path, item.path));
  std::printf("Moved: '%s' to trash at: %s\n", UriOf(item).c_str(), (fs.uri() + target).c_str());
  return Status::Ok();
}

Status RunExpunge(Shell& shell, const std::vector<std::string>& words) {
  ASSIGN_OR_RETURN(
      const Options options,
      ParseOptions(words, {.max_arguments = 0, .flags = {"immediate"}, .values = {"fs"}}));
  const auto given = options.values.find("fs");
  ASSIGN_OR_RETURN(const std::shared_ptr<FileSystem> fs,
                   shell.FileSystemOf(given == options.values.end() ? "" : given->second));
  ClientTrash store(fs.get());
  const std::string trash = TrashOf(*fs);
  const int64_t now = Clock::Real()->WallMillis();
  const StatusOr<Duration> interval = TrashInterval(shell.configuration(), *fs);
  if (!interval.ok()) {
    shell.Error(interval.status(), trash);
    return Status::Ok();
  }
  Status done;
  if (options.Has("immediate")) {
    done = MakeTrashCheckpoint(&store, trash, now);
    if (done.ok()) done = DeleteTrashCheckpoints(&store, trash, {.delete_before_ms = now + 1});
  } else {
    done = DeleteTrashCheckpoints(&store, trash, {.delete_before_ms = now - ToMillis(*interval)});
    const Status made = MakeTrashCheckpoint(&store, trash, now);
    if (done.ok()) done = made;
  }
  if (!done.ok()) shell.Error(done, trash);
  return Status::Ok();
}

}  // namespace tusk::cli
