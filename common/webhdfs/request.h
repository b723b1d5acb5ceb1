// A WebHDFS request with its parameters read and checked. Which of them count depends on the
// operation. As in Hadoop, a malformed one is refused even where it does not.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/http/http_message.h"
#include "common/protocol/file_status.h"
#include "common/webhdfs/answers.h"

namespace tusk::webhdfs {

inline constexpr char kPathPrefix[] = "/webhdfs/v1";

struct Request {
  // It has the parameters that are plain text, such as snapshotname, and outlives this.
  const HttpRequest* http = nullptr;
  std::string method;  // HEAD counts as GET.
  std::string op;      // in upper case
  std::string path;    // absolute; valid UTF-8 without a zero byte
  std::string user;    // who is logged in, or else user.name
  std::string doas;    // Empty unless `user` acts for somebody else.

  std::optional<int64_t> offset, length, new_length, block_size, replication;
  std::optional<int64_t> modification_time_ms, access_time_ms, name_quota, space_quota;
  std::optional<FsPermission> permission, unmasked_permission;
  bool no_redirect = false;
  bool overwrite = false;
  bool recursive = false;
  bool create_parent = true;
  bool all_users = false;
  std::string destination;  // normalized
  std::optional<FsAction> action;
  XAttrEncoding encoding = XAttrEncoding::kText;
  // Words in upper case, each one that Hadoop knows.
  std::vector<std::string> create_flags, rename_options, xattr_flags;

  std::string Text(std::string_view name) const { return std::string(http->Query(name)); }
  // Hadoop's error if the parameter is missing or empty.
  Status Require(std::string_view name) const;
  const std::string& acting_user() const { return doas.empty() ? user : doas; }
};

// Errors are in Hadoop's words. `http.path` begins with kPathPrefix.
StatusOr<Request> ParseRequest(const HttpRequest& http);

// kInvalidPath for a path with ".", "..", ":" or an empty name, which no file can have.
Status CheckNamesInPath(const std::string& path);

// An error about the parameter `name`.
Status BadParameter(std::string_view name, const std::string& why);

}  // namespace tusk::webhdfs
