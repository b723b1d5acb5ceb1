#include "yarnlite/nodemanager/job_user.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <set>

#include "common/base/log.h"
#include "common/net/owner_only.h"
#include "common/security/user_database.h"
#include "yarnlite/nodemanager/accounts.h"
#include "yarnlite/nodemanager/folder_acl.h"
#include "yarnlite/nodemanager/local_dirs.h"

namespace tusk::yarnlite {
namespace {

constexpr mode_t kReadableFolder = S_ISGID | 0750;
constexpr mode_t kWritableFolder = S_ISGID | S_ISVTX | 0770;
constexpr mode_t kFolderOfAllUsers = 0755;

// A job may have closed its folders even to itself. Neither program follows links in the tree, and
// both fail for the NodeManager's entries, which is as it should be.
constexpr char kRemoveScript[] =
    R"(exec 2>/dev/null; /bin/chmod -R u+rwX -- "$1"; /bin/rm -rf -- "$1"; exit 0)";

// Adds the other users that own entries of a tree. It looks only into folders of ours.
void CollectOwners(const std::string& path, std::set<uid_t>* owners) {
  struct stat info{};
  if (::lstat(path.c_str(), &info) != 0) return;
  if (info.st_uid != ::geteuid()) {
    owners->insert(info.st_uid);
  } else if (S_ISDIR(info.st_mode)) {
    ForEachIn(path, [&](const std::filesystem::directory_entry& entry) {
      CollectOwners(entry.path(), owners);
    });
  }
}

}  // namespace

StatusOr<JobUser> JobUser::Shared(const std::string& executor) {
  JobUser user;
  user.executor_ = std::make_shared<ContainerExecutor>(executor);
  RETURN_IF_ERROR(user.executor_->Run({"/bin/true"}).status());
  user.shared_group_ = PrimaryGroupOf(kJobAccount);
  if (!user.shared_group_ || ::group_member(*user.shared_group_) == 0) {
    return FailedPreconditionError(
        fmt::format("the NodeManager is not in the group of the user {0}: usermod -aG {0} {1}",
                    kJobAccount, kDaemonAccount));
  }
  return user;
}

StatusOr<JobUser> JobUser::PerUser(const std::string& executor, const std::string& trial_user) {
  JobUser user;
  user.executor_ = std::make_shared<ContainerExecutor>(executor);
  RETURN_IF_ERROR(user.Run(trial_user, {"/bin/true"}));
  return user;
}

StatusOr<std::vector<std::string>> JobUser::CommandOf(const std::string& user,
                                                      std::vector<std::string> command) const {
  if (!is_per_user()) return command;
  ASSIGN_OR_RETURN(const uid_t id, executor_->IdOf(user));
  command.insert(command.begin(), std::to_string(id));
  return command;
}

Status JobUser::Run(const std::string& user, std::vector<std::string> command) const {
  ASSIGN_OR_RETURN(auto arguments, CommandOf(user, std::move(command)));
  return executor_->Run(std::move(arguments)).status();
}

Status JobUser::SetGroupAndMode(const std::string& path, mode_t mode) const {
  const bool has_group =
      !shared_group_ || ::chown(path.c_str(), static_cast<uid_t>(-1), *shared_group_) == 0;
  if (has_group && ::chmod(path.c_str(), mode) == 0) return Status::Ok();
  return ErrnoError("share " + path + " with jobs (it must belong to the daemons' account)", errno);
}

Status JobUser::Admit(const std::string& root) const {
  if (!is_separate()) return Status::Ok();
  return SetGroupAndMode(root, is_per_user() ? kFolderOfAllUsers : kReadableFolder);
}

Status JobUser::CheckReaches(const std::string& user, const std::string& folder) const {
  if (!is_separate() || Run(user, {"/usr/bin/test", "-x", folder}).ok()) return Status::Ok();
  if (is_per_user()) {
    return PermissionDeniedError("jobs cannot reach " + folder +
                                 ": if the cluster is in a home folder, run `sudo tusk isolate "
                                 "--share CLUSTER_FOLDER`; else chmod o+x the folders on the way");
  }
  return PermissionDeniedError(fmt::format(
      "the user {} cannot reach {}: chmod o+x the folders above it", kJobAccount, folder));
}

Status JobUser::MakeFolderOf(const std::string& user, const std::string& folder) const {
  RETURN_IF_ERROR(MakeClosedDirs(folder));
  if (AdmitsOnlyOwner()) return SetGroupAndMode(folder, S_IRWXU);
  if (!is_per_user()) return Status::Ok();
  RETURN_IF_ERROR(Admit(std::filesystem::path(folder).parent_path()));
  ASSIGN_OR_RETURN(const uid_t id, executor_->IdOf(user));
  return ShareFolderWith(id, folder);
}

StatusOr<std::vector<std::string>> JobUser::PrepareDirs(const std::string& user,
                                                        const std::vector<std::string>& roots,
                                                        const std::string& below) const {
  std::vector<std::string> prepared;
  Status status;
  for (const std::string& root : roots) {
    // It may have come back or been made again since the start.
    status = Admit(root);
    if (status.ok()) status = MakeFolderOf(user, root + below);
    if (status.ok()) {
      prepared.push_back(root);
    } else {
      LOG_WARN("local directory passed over error={}", status);
    }
  }
  if (prepared.empty()) RETURN_IF_ERROR(status);
  return prepared;
}

Status JobUser::CheckOurs(const std::string& folder) const {
  if (!is_separate()) return Status::Ok();
  struct stat info{};
  if (::lstat(folder.c_str(), &info) != 0) return ErrnoError(folder, errno);
  if (S_ISDIR(info.st_mode) && info.st_uid == ::geteuid()) return Status::Ok();
  return PermissionDeniedError(folder + " was made by a job, and the NodeManager needs that name");
}

Status JobUser::LetWrite(const std::string& folder,
                         const std::vector<std::string>& reserved) const {
  if (!is_separate()) return Status::Ok();
  for (const std::string& name : reserved) {
    std::string path = folder + "/" + name;
    if (path.ends_with('/')) {
      path.pop_back();
      RETURN_IF_ERROR(MakeClosedDirs(path));
      RETURN_IF_ERROR(CheckOurs(path));
    } else {
      // Unlike open, mknod neither follows a link nor takes a file that is there.
      if (::mknod(path.c_str(), S_IFREG | 0600, 0) != 0) return ErrnoError("create " + path, errno);
      RETURN_IF_ERROR(SetGroupAndMode(path, 0660));
    }
  }
  return SetGroupAndMode(folder, kWritableFolder);
}

Status JobUser::LetRead(const std::string& path) const {
  if (!is_separate()) return Status::Ok();
  const auto share = [this](const std::string& entry) {
    struct stat info{};
    if (::lstat(entry.c_str(), &info) != 0) return ErrnoError(entry, errno);
    if (S_ISLNK(info.st_mode)) return Status::Ok();
    // Only the owner's bits count: a setuid bit out of an archive would hand over our rights.
    const mode_t owner = info.st_mode & S_IRWXU;
    return SetGroupAndMode(entry, owner | ((owner >> 3) & (S_IRGRP | S_IXGRP)));
  };
  Status status;
  ForEachBelow(path, [&](const std::filesystem::directory_entry& entry) {
    if (status.ok()) status = share(entry.path());
  });
  // The top comes last, so that no job sees the tree before its modes are right.
  return status.ok() ? share(path) : status;
}

// The owner decides, since files may be left from before secure mode was turned on or off.
void JobUser::RemoveAs(uid_t owner, const std::string& path) const {
  std::vector<std::string> command = {"/bin/sh", "-c", kRemoveScript, "sh", path};
  if (UserNameOf(owner) != kJobAccount) command.insert(command.begin(), std::to_string(owner));
  const Status ran = executor_->Run(std::move(command)).status();
  if (!ran.ok()) LOG_WARN("cannot remove what jobs left in {}: {}", path, ran);
}

void JobUser::RemoveTree(const std::string& path) const {
  std::set<uid_t> owners;
  if (is_separate()) CollectOwners(path, &owners);
  for (const uid_t owner : owners) RemoveAs(owner, path);
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error) LOG_WARN("cannot remove {}: {}", path, error.message());
}

}  // namespace tusk::yarnlite
