#include "tests/model/rights.h"

#include <algorithm>
#include <set>
#include <utility>

namespace tusk::model {
namespace {

constexpr AclScope kAccess = AclScope::kAccess;
constexpr AclScope kDefault = AclScope::kDefault;
constexpr auto kBaseTypes = {AclType::kUser, AclType::kGroup, AclType::kOther};

}  // namespace

Rights::Rights(std::string owner_name, std::string group_name, uint16_t mode)
    : owner(std::move(owner_name)), group(std::move(group_name)) {
  SetMode(mode);
}

Rights Rights::OfChild(const std::string& creator, bool directory, uint16_t masked,
                       uint16_t unmasked) const {
  Rights child(creator, group, masked);
  if (!Has(kDefault)) return child;
  for (const auto& [key, rights] : entries_) {
    const auto& [scope, type, name] = key;
    if (scope != kDefault) continue;
    child.entries_[{kAccess, type, name}] = rights;
    if (directory) child.entries_[key] = rights;
  }
  child.SetMode((child.mode() | 01000) & unmasked);
  return child;
}

bool Rights::Allow(const User& user, int wanted) const {
  const auto grant = [wanted](int rights) { return (rights & wanted) == wanted; };
  if (user.name == owner) return grant(mode() >> 6);
  const int mask = entries_.at(GroupClass());
  const auto own = entries_.find({kAccess, AclType::kUser, user.name});
  if (own != entries_.end()) return grant(own->second & mask);
  std::vector<int> of_groups;
  for (const std::string& name : user.groups) {
    if (name == group) of_groups.push_back(entries_.at({kAccess, AclType::kGroup, ""}) & mask);
    const auto named = entries_.find({kAccess, AclType::kGroup, name});
    if (named != entries_.end()) of_groups.push_back(named->second & mask);
  }
  return of_groups.empty() ? grant(mode()) : std::ranges::any_of(of_groups, grant);
}

uint16_t Rights::mode() const {
  return static_cast<uint16_t>(
      (sticky_ ? 01000 : 0) | entries_.at({kAccess, AclType::kUser, ""}) << 6 |
      entries_.at(GroupClass()) << 3 | entries_.at({kAccess, AclType::kOther, ""}));
}

AclStatus Rights::status() const {
  AclStatus status{owner, group, {mode()}};
  for (const auto& [key, rights] : entries_) {
    const auto& [scope, type, name] = key;
    const bool in_mode =
        scope == kAccess && name.empty() && (type != AclType::kGroup || key == GroupClass());
    if (!in_mode) status.entries.push_back({scope, type, name, static_cast<uint8_t>(rights)});
  }
  return status;
}

void Rights::SetMode(uint16_t mode) {
  sticky_ = (mode & 01000) != 0;
  entries_[{kAccess, AclType::kUser, ""}] = mode >> 6 & 7;
  entries_[GroupClass()] = mode >> 3 & 7;
  entries_[{kAccess, AclType::kOther, ""}] = mode & 7;
}

Status Rights::Change(AclChange change, const Acl& spec, bool directory) {
  Rights after = *this;
  std::erase_if(after.entries_, [&](const auto& entry) {
    const auto& [scope, type, name] = entry.first;
    if (change == AclChange::kSet) return std::ranges::count(spec, scope, &AclEntry::scope) > 0;
    if (change == AclChange::kRemoveDefault) return scope == kDefault;
    return change == AclChange::kRemoveAll &&
           (scope == kDefault || type == AclType::kMask || !name.empty());
  });
  std::set<AclScope> changed;
  std::set<AclScope> with_mask;
  for (const AclEntry& entry : spec) {
    const Key key{entry.scope, entry.type, entry.name};
    if (change != AclChange::kRemoveEntries) {
      after.entries_[key] = entry.rights;
    } else if (after.entries_.erase(key) == 0) {
      continue;
    }
    changed.insert(entry.scope);
    if (entry.type == AclType::kMask) with_mask.insert(entry.scope);
  }
  bool valid = true;
  for (const AclScope scope : changed)
    valid = valid && after.Complete(scope, with_mask.contains(scope));
  if (!valid || (!directory && after.Has(kDefault))) return InvalidArgumentError("", Reason::kAcl);
  *this = std::move(after);
  return Status::Ok();
}

bool Rights::Has(AclScope scope) const {
  return std::ranges::any_of(
      entries_, [scope](const auto& entry) { return std::get<AclScope>(entry.first) == scope; });
}

Rights::Key Rights::GroupClass() const {
  const Key mask{kAccess, AclType::kMask, ""};
  return entries_.contains(mask) ? mask : Key{kAccess, AclType::kGroup, ""};
}

// Adds what a changed scope leaves unsaid, and returns whether it is valid then.
bool Rights::Complete(AclScope scope, bool mask_is_given) {
  const Key mask{scope, AclType::kMask, ""};
  if (scope == kDefault) {
    auto set_aside = entries_.extract(mask);
    if (!Has(kDefault)) return true;  // A mask alone is no default ACL.
    entries_.insert(std::move(set_aside));
    for (const AclType type : kBaseTypes) {
      entries_.try_emplace({kDefault, type, ""}, entries_.at({kAccess, type, ""}));
    }
  }
  bool has_names = false;
  int widest = 0;
  for (const auto& [key, rights] : entries_) {
    const auto& [its_scope, type, name] = key;
    if (its_scope != scope) continue;
    has_names = has_names || !name.empty();
    if (!name.empty() || type == AclType::kGroup) widest |= rights;
  }
  if (!mask_is_given && (has_names || entries_.contains(mask))) entries_[mask] = widest;
  return (!has_names || entries_.contains(mask)) &&
         std::ranges::all_of(kBaseTypes,
                             [&](AclType type) { return entries_.contains({scope, type, ""}); });
}

}  // namespace tusk::model
