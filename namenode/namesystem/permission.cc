#include "namenode/namesystem/permission.h"

namespace tusk::namenode {

PermissionChecker::PermissionChecker(const User& user, const std::string& owner,
                                     const std::string& supergroup, bool enabled,
                                     const Directory* directory)
    : user_(user),
      directory_(directory),
      enabled_(enabled),
      superuser_(user.name == owner || user.IsIn(supergroup)) {}

bool PermissionChecker::Allows(const Inode& inode, FsAction action) const {
  const AccessEntry& access = directory_->AccessOf(inode);
  const int wanted = static_cast<int>(action);
  const auto grants = [wanted](int rights) { return (rights & wanted) == wanted; };
  const int bits = access.permission.bits;
  if (user_.name == access.owner) return grants(bits >> 6);
  if (access.acl.empty() || access.acl.front().scope != AclScope::kAccess) {
    return grants(user_.IsIn(access.group) ? bits >> 3 : bits);
  }
  // The user's own entry decides, else any of its groups' entries. The group's bits are the mask.
  bool in_a_group = false;
  for (const AclEntry& entry : access.acl) {
    if (entry.scope != AclScope::kAccess) break;
    const bool granted = grants(entry.rights & (bits >> 3));
    if (entry.type == AclType::kUser) {
      if (entry.name == user_.name) return granted;
    } else if (user_.IsIn(entry.name.empty() ? access.group : entry.name)) {
      if (granted) return true;
      in_a_group = true;
    }
  }
  return !in_a_group && grants(bits);
}

std::string PermissionChecker::Describe(const Inode& inode, const std::string& path) const {
  const AccessEntry& access = directory_->AccessOf(inode);
  return "\"" + (path.empty() ? directory_->PathOf(inode) : path) + "\":" + access.owner + ":" +
         access.group + ":" + (inode.directory ? "d" : "-") + PermissionText(access.permission);
}

Status PermissionChecker::Denied(const Inode& inode, FsAction action,
                                 const std::string& path) const {
  return PermissionDeniedError("Permission denied: user=" + user_.name + ", access=" +
                                   std::string(FsActionName(static_cast<int>(action))) +
                                   ", inode=" + Describe(inode, path),
                               Reason::kAccessControl);
}

Status PermissionChecker::CheckInode(const Inode& inode, FsAction action) const {
  if (May(inode, action)) return Status::Ok();
  return Denied(inode, action);
}

Status PermissionChecker::CheckTraverse(const ResolvedPath& path) const {
  const bool free = superuser_ || !enabled_;
  for (size_t i = free ? path.inodes.size() - 1 : 0;
       i < path.inodes.size() && i < path.components.size(); ++i) {
    const Inode& inode = *path.inodes[i];
    if (!inode.directory) {
      return PermissionDeniedError(path.Prefix(i) + " (is not a directory)",
                                   Reason::kAccessControl);
    }
    if (!free && !Allows(inode, FsAction::kExecute))
      return Denied(inode, FsAction::kExecute, path.Prefix(i));
  }
  return Status::Ok();
}

Status PermissionChecker::CheckPath(const ResolvedPath& path, FsAction action) const {
  RETURN_IF_ERROR(CheckTraverse(path));
  if (!path.exists() || May(*path.last(), action)) return Status::Ok();
  return Denied(*path.last(), action, path.text);
}

Status PermissionChecker::CheckSticky(const Inode& parent, const Inode& child) const {
  if (!enabled_ || superuser_) return Status::Ok();
  const AccessEntry& of_parent = directory_->AccessOf(parent);
  if (!of_parent.permission.sticky() || of_parent.owner == user_.name ||
      directory_->AccessOf(child).owner == user_.name) {
    return Status::Ok();
  }
  return PermissionDeniedError("Permission denied by sticky bit: user=" + user_.name +
                                   ", path=" + Describe(child) + ", parent=" + Describe(parent),
                               Reason::kAccessControl);
}

Status PermissionChecker::CheckParent(const ResolvedPath& path, FsAction action) const {
  RETURN_IF_ERROR(CheckTraverse(path));
  if (path.parent() == nullptr) return Status::Ok();
  RETURN_IF_ERROR(CheckInode(*path.parent(), action));
  return path.exists() ? CheckSticky(*path.parent(), *path.last()) : Status::Ok();
}

Status PermissionChecker::CheckAncestor(const ResolvedPath& path, FsAction action) const {
  RETURN_IF_ERROR(CheckTraverse(path));
  // The last inode that exists; when the whole path does, its parent.
  const size_t count =
      path.exists() && path.inodes.size() > 1 ? path.inodes.size() - 1 : path.inodes.size();
  return CheckInode(*path.inodes[count - 1], action);
}

Status PermissionChecker::CheckOwner(const ResolvedPath& path) const {
  RETURN_IF_ERROR(CheckTraverse(path));
  if (!enabled_ || superuser_ || !path.exists()) return Status::Ok();
  if (directory_->AccessOf(*path.last()).owner == user_.name) return Status::Ok();
  return PermissionDeniedError(
      "Permission denied. user=" + user_.name + " is not the owner of inode=" + path.text,
      Reason::kAccessControl);
}

}  // namespace tusk::namenode
