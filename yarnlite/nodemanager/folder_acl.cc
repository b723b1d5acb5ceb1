#include "yarnlite/nodemanager/folder_acl.h"

#include <endian.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>

namespace tusk::yarnlite {
namespace {

constexpr uint16_t kAllAclRights = ACL_READ | ACL_WRITE | ACL_EXECUTE;

posix_acl_xattr_entry XattrEntry(uint16_t tag, uint16_t rights, uid_t id = ACL_UNDEFINED_ID) {
  return {htole16(tag), htole16(rights), htole32(id)};
}

Status SetFolderAcl(const std::string& folder, const char* attribute, uid_t guest, uint16_t mask) {
  const uid_t self = ::geteuid();
  const struct {
    posix_acl_xattr_header header;
    posix_acl_xattr_entry entries[6];
  } acl = {{htole32(POSIX_ACL_XATTR_VERSION)},
           {XattrEntry(ACL_USER_OBJ, kAllAclRights),
            XattrEntry(ACL_USER, kAllAclRights, std::min(self, guest)),
            XattrEntry(ACL_USER, kAllAclRights, std::max(self, guest)),
            XattrEntry(ACL_GROUP_OBJ, 0), XattrEntry(ACL_MASK, mask), XattrEntry(ACL_OTHER, 0)}};
  if (::lsetxattr(folder.c_str(), attribute, &acl, sizeof(acl), 0) == 0) return Status::Ok();
  if (errno != ENOTSUP) return ErrnoError("set the ACL of " + folder, errno);
  return FailedPreconditionError(
      folder + " is on a file system without POSIX ACLs: turn them on, or use a local disk");
}

}  // namespace

Status ShareFolderWith(uid_t guest, const std::string& folder) {
  RETURN_IF_ERROR(SetFolderAcl(folder, "system.posix_acl_default", guest, kAllAclRights));
  return SetFolderAcl(folder, "system.posix_acl_access", guest, ACL_READ | ACL_EXECUTE);
}

}  // namespace tusk::yarnlite
