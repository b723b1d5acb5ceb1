#include "yarnlite/nodemanager/job_user.h"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "common/base/log.h"
#include "common/process/child_process.h"
#include "yarnlite/nodemanager/accounts.h"
#include "yarnlite/nodemanager/local_dirs.h"

namespace tusk::yarnlite {
namespace {

constexpr mode_t kReadableFolder = S_ISGID | 0750;
constexpr mode_t kWritableFolder = S_ISGID | S_ISVTX | 0770;
constexpr Duration kHelperLimit = std::chrono::minutes(10);

// A job may have closed its folders even to itself. Neither program follows links in the tree, and
// both fail for the NodeManager's entries, which is as it should be.
constexpr char kRemoveScript[] =
    R"(exec 2>/dev/null; /bin/chmod -R u+rwX -- "$1"; /bin/rm -rf -- "$1"; exit 0)";

}  // namespace

StatusOr<JobUser> JobUser::Behind(const std::string& executor) {
  JobUser user;
  user.executor_ = executor;
  RETURN_IF_ERROR(user.Run({"/bin/true"}));
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> texts;
  ::getpwnam_r(kJobAccount, &entry, texts.data(), texts.size(), &found);
  if (found == nullptr || ::group_member(entry.pw_gid) == 0) {
    return FailedPreconditionError(
        fmt::format("the NodeManager is not in the group of the user {0}: usermod -aG {0} {1}",
                    kJobAccount, kDaemonAccount));
  }
  user.group_ = entry.pw_gid;
  return user;
}

Status JobUser::Run(std::vector<std::string> command) const {
  SpawnOptions options;
  options.argv = std::move(command);
  options.argv.insert(options.argv.begin(), executor_);
  options.directory = "/";
  options.stdin_from = Stdio::Pipe();  // The helper kills its command when this pipe closes.
  options.stdout_to = Stdio::Null();
  options.stderr_to = Stdio::Pipe();
  ASSIGN_OR_RETURN(const auto helper, ChildProcess::Spawn(std::move(options)));
  if (!helper->WaitFor(kHelperLimit)) helper->CloseStdin();
  const ExitStatus ended = helper->Wait();
  if (ended.ok()) return Status::Ok();
  std::string said(512, '\0');
  ::fcntl(helper->stderr_pipe(), F_SETFL, O_NONBLOCK);
  const ssize_t size = ::read(helper->stderr_pipe(), said.data(), said.size());
  if (size <= 0) return FailedPreconditionError(executor_ + ": " + ended.ToString());
  said.resize(std::min(static_cast<size_t>(size), said.find('\n')));
  return FailedPreconditionError(said);
}

Status JobUser::SetGroupAndMode(const std::string& path, mode_t mode) const {
  if (::chown(path.c_str(), static_cast<uid_t>(-1), group_) == 0 &&
      ::chmod(path.c_str(), mode) == 0) {
    return Status::Ok();
  }
  return ErrnoError("share " + path + " with jobs (it must belong to " + kDaemonAccount + ")",
                    errno);
}

Status JobUser::Admit(const std::string& root) const {
  return is_separate() ? SetGroupAndMode(root, kReadableFolder) : Status::Ok();
}

Status JobUser::CheckReaches(const std::string& root) const {
  if (!is_separate() || Run({"/usr/bin/test", "-x", root}).ok()) return Status::Ok();
  return PermissionDeniedError(fmt::format(
      "the user {} cannot reach {}: chmod o+x the folders above it", kJobAccount, root));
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

void JobUser::RemoveTree(const std::string& path) const {
  std::error_code error;
  if (is_separate() && std::filesystem::exists(path, error)) {
    const Status ran = Run({"/bin/sh", "-c", kRemoveScript, "sh", path});
    if (!ran.ok()) LOG_WARN("cannot remove what jobs left in {}: {}", path, ran);
  }
  std::filesystem::remove_all(path, error);
  if (error) LOG_WARN("cannot remove {}: {}", path, error.message());
}

}  // namespace tusk::yarnlite
