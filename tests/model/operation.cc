#include "tests/model/operation.h"

#include <algorithm>
#include <array>

#include "common/rpc/exceptions.h"

namespace tusk::model {
namespace {

std::string Numbers(std::initializer_list<int64_t> numbers) {
  std::string text;
  for (const int64_t number : numbers) text += " " + std::to_string(number);
  return text;
}

std::string SortedLines(std::vector<std::string> lines) {
  std::ranges::sort(lines);
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

std::string Shown(const Answer& answer) {
  if (answer.ok()) return *answer;
  return std::string(ExceptionClassOf(answer.status())) + ": " + answer.status().message();
}

}  // namespace

std::string Describe(const Operation& op) {
  static constexpr std::array kNames = {
      "mkdirs",      "create",         "append",         "truncate",          "concat",
      "rename",      "rename2",        "delete",         "setPermission",     "setOwner",
      "setTimes",    "setReplication", "setQuota",       "changeAcl",         "setXAttr",
      "removeXAttr", "allowSnapshot",  "createSnapshot", "renameSnapshot",    "deleteSnapshot",
      "getFileInfo", "getListing",     "read",           "getContentSummary", "getAclStatus",
      "getXAttrs",   "checkAccess",    "snapshotDiff"};
  static_assert(kNames.size() == static_cast<size_t>(Action::kDiff) + 1);
  std::string text = (op.user.name.empty() ? "superuser" : op.user.name) + ": " +
                     kNames.at(static_cast<size_t>(op.action)) + " " + op.path;
  if (!op.text.empty()) {
    text += " " + (op.text.size() < 20 ? op.text : std::to_string(op.text.size()) + " bytes");
  }
  if (!op.target.empty()) text += " " + op.target;
  if (op.number != 0) text += Numbers({op.number});
  if (op.space != kKeepQuota) text += " space" + Numbers({op.space});
  if (op.mode != 0777) text += " " + PermissionText({op.mode});
  if (op.flag) text += " with its flag";
  if (op.action == Action::kChangeAcl) text += Numbers({static_cast<int64_t>(op.acl_change)});
  for (const AclEntry& entry : op.acl) text += " " + AclEntryText(entry);
  if (!op.xattr.name.empty()) text += " " + AnswerText(std::vector{op.xattr});
  return text;
}

std::string Difference(const Operation& op, const Answer& found, const Answer& expected) {
  const bool same = found.ok() && expected.ok()
                        ? *found == *expected
                        : !found.ok() && !expected.ok() &&
                              found.status().code() != Code::kInternal &&
                              found.status().reason() == expected.status().reason();
  if (same) return {};
  return Describe(op) + "\nthe NameNode says: " + Shown(found) +
         "\nthe model says: " + Shown(expected);
}

std::string AnswerText(bool done) {
  return done ? "true" : "false";
}

std::string AnswerText(const std::string& text) {
  return text;
}

std::string AnswerText(const std::optional<FileStatus>& status) {
  if (!status.has_value()) return "nothing";
  const int64_t time = status->modification_time_ms;
  return status->name + (status->is_directory() ? " d" : " -") +
         PermissionText(status->permission) + " " + status->owner + ":" + status->group +
         Numbers({status->length, status->replication, status->children_num, status->flags,
                  time < kFirstClockTime ? time : -1});
}

std::string AnswerText(const std::optional<DirectoryListing>& listing) {
  if (!listing.has_value()) return "nothing";
  std::string text;
  for (const FileStatus& entry : listing->entries) text += "\n" + AnswerText(std::optional(entry));
  return text;
}

std::string AnswerText(const ContentSummary& summary) {
  return "all" +
         Numbers({summary.directory_count, summary.file_count, summary.length,
                  summary.space_consumed}) +
         ", only in snapshots" +
         Numbers({summary.snapshot_directory_count, summary.snapshot_file_count,
                  summary.snapshot_length, summary.snapshot_space_consumed}) +
         ", quotas" + Numbers({summary.quota, summary.space_quota});
}

std::string AnswerText(const AclStatus& status) {
  std::string text = status.owner + ":" + status.group + " " + PermissionText(status.permission);
  for (const AclEntry& entry : status.entries) text += " " + AclEntryText(entry);
  return text;
}

std::string AnswerText(const std::vector<XAttr>& attributes) {
  std::string text;
  for (const XAttr& one : attributes)
    text += PrefixedName(one) + "=" + one.value.value_or("") + " ";
  return text;
}

std::string AnswerText(const SnapshotDiff& diff) {
  std::vector<std::string> lines;
  lines.reserve(diff.entries.size());
  for (const DiffEntry& entry : diff.entries) {
    lines.push_back(static_cast<char>(entry.type) + (" ./" + entry.path) + " " + entry.target);
  }
  return "\n" + SortedLines(std::move(lines));
}

}  // namespace tusk::model
