// Missing parents of a path, as edits that make them.
#pragma once

#include <optional>
#include <string>

#include "namenode/namesystem/acl_rules.h"
#include "namenode/namesystem/attribute_records.h"
#include "namenode/namesystem/ops/edit_parts.h"

namespace tusk::namenode::ops {

// Makes the directories of one call, each in the one before. They get the group of the nearest
// ancestor that exists, and inherit its default ACL.
class MissingDirectories {
 public:
  // `ancestor` exists; all of these outlive this.
  MissingDirectories(const NamespaceState& state, const Inode& ancestor, const std::string& owner,
                     NewDirectories* out)
      : above_(state.directory.AccessOf(ancestor)),
        owner_(owner),
        out_(out),
        innermost_(ancestor.id),
        last_id_(state.last_inode) {}

  void Add(const std::string& name, FsPermission masked, FsPermission unmasked) {
    last_id_ = InodeId(last_id_.value() + 1);
    const Mode mode = InheritedMode(above_.acl, /*directory=*/true, masked, unmasked);
    edits::NewDirectory* const made = out_->Add();
    made->set_inode_id(last_id_.value());
    made->set_parent_id(std::exchange(innermost_, last_id_).value());
    made->set_name(name);
    made->set_permission(mode.permission.bits);
    made->set_owner(owner_);
    made->set_group(above_.group);
    ToRecords(mode.acl, made->mutable_acl());
  }

  // Adds those that are missing above the last component. Their owner can go on in them, unless they
  // inherit a default ACL: then `unmasked` counts as it is, as in Hadoop.
  void AddParents(const ResolvedPath& path, FsPermission masked,
                  std::optional<FsPermission> unmasked) {
    const FsPermission passable{static_cast<uint16_t>((masked.bits & 0777) | 0300)};
    for (size_t i = path.inodes.size(); i < path.components.size(); ++i) {
      Add(path.components[i - 1], passable, unmasked.value_or(passable));
    }
  }

  const AccessEntry& above() const { return above_; }
  InodeId innermost() const { return innermost_; }
  InodeId last_id() const { return last_id_; }

 private:
  const AccessEntry& above_;
  const std::string& owner_;
  NewDirectories* const out_;
  InodeId innermost_;
  InodeId last_id_;
};

}  // namespace tusk::namenode::ops
