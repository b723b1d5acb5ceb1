// Who may do what to one file or directory of the model. Permission bits and ACL are one table
// here, as getfacl shows them.
#pragma once

#include <map>
#include <string>
#include <tuple>

#include "tests/model/operation.h"

namespace tusk::model {

class Rights {
 public:
  Rights() = default;
  Rights(std::string owner_name, std::string group_name, uint16_t mode);

  // Those of a new child of this directory. The umask counts only where there is no default ACL.
  Rights OfChild(const std::string& creator, bool directory, uint16_t masked,
                 uint16_t unmasked) const;

  bool Allow(const User& user, int wanted) const;
  uint16_t mode() const;
  bool sticky() const { return sticky_; }
  AclStatus status() const;

  void SetMode(uint16_t mode);
  // Changes nothing when it refuses.
  Status Change(AclChange change, const Acl& spec, bool directory);

  bool operator==(const Rights&) const = default;

  std::string owner;
  std::string group;

 private:
  using Key = std::tuple<AclScope, AclType, std::string>;

  bool Has(AclScope scope) const;
  // The entry that the group's bits stand for: the mask, if there is one.
  Key GroupClass() const;
  bool Complete(AclScope scope, bool mask_is_given);

  std::map<Key, int> entries_;
  bool sticky_ = false;
};

}  // namespace tusk::model
