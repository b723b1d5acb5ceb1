// The trash of -rm, and -expunge, which empties it.
#include "cli/commands/dfs/trash.h"

#include <cstdio>

#include "cli/commands/dfs/shell_command.h"
#include "client/path.h"
#include "common/base/clock.h"
#include "common/config/core_keys.h"
#include "common/protocol/trash.h"

namespace tusk::cli {
namespace {

std::string TrashOf(const FileSystem& fs) {
  return JoinPath(fs.HomeDirectory(), std::string(kTrashFolder));
}

std::string Now() {
  return std::to_string(Clock::Real()->WallMillis());
}

// Makes the folder in which `target` is to lie. Where a file that was deleted before lies under the
// name of one of the folders, that one gets another name; the result is the target there.
StatusOr<std::string> MakePlace(FileSystem& fs, const std::string& trash,
                                const std::string& target) {
  const Status made = fs.Mkdirs(client::ParentPath(target), FsPermission{0700});
  if (made.ok()) return target;
  for (size_t end = target.find('/', trash.size() + 1); end != std::string::npos;
       end = target.find('/', end + 1)) {
    const std::string folder = target.substr(0, end);
    ASSIGN_OR_RETURN(const auto status, fs.FindStatus(folder));
    if (!status) break;
    if (!status->is_directory()) return MakePlace(fs, trash, folder + Now() + target.substr(end));
  }
  return made;
}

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

StatusOr<Duration> TrashInterval(const Configuration& configuration, FileSystem& fs) {
  if (fs.protocol() == nullptr) return Duration(0);
  ASSIGN_OR_RETURN(const auto defaults, fs.protocol()->GetServerDefaults());
  if (defaults.trash_interval_minutes > 0) {
    return Duration(std::chrono::minutes(defaults.trash_interval_minutes));
  }
  return configuration.Get(keys::kTrashInterval);
}

Status MoveToTrash(const PathItem& item) {
  FileSystem& fs = *item.fs;
  const std::string trash = TrashOf(fs);
  if (item.path == trash || item.path.starts_with(trash + "/")) {
    RETURN_IF_ERROR(fs.Delete(item.path, /*recursive=*/true).status());
    std::printf("Deleted %s\n", item.text.c_str());
    return Status::Ok();
  }
  if (trash.starts_with(item.path + "/")) {
    return InvalidArgumentError("Cannot move \"" + item.path +
                                "\" to the trash, as it contains the trash");
  }
  // The folder may become a checkpoint before the item is in it: then there is another one.
  Status moved;
  for (int tries = 0; tries < 2; ++tries) {
    ASSIGN_OR_RETURN(std::string target,
                     MakePlace(fs, trash, trash + "/" + std::string(kTrashCurrent) + item.path));
    ASSIGN_OR_RETURN(const auto taken, fs.FindStatus(target));
    if (taken) target += Now();
    moved = fs.Rename2(item.path, target, {.to_trash = true});
    if (!moved.ok()) continue;
    std::printf("Moved: '%s' to trash at: %s\n", UriOf(item).c_str(), (fs.uri() + target).c_str());
    break;
  }
  return moved;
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
