#include "namenode/namesystem/path.h"

#include <algorithm>

#include "common/base/text.h"
#include "namenode/namesystem/arguments.h"

namespace tusk::namenode {
namespace {

Status InvalidPath(std::string_view path) {
  return InvalidArgumentError("Invalid path name Invalid file name: " + Shown(path),
                              Reason::kInvalidPath);
}

}  // namespace

StatusOr<ParsedPath> ParsePath(std::string_view path) {
  if (path.empty() || path.front() != '/') {
    return InvalidArgumentError("Absolute path required, but got '" + Shown(path) + "'",
                                Reason::kIllegalArgument);
  }
  if (path.size() > kMaxPathBytes) {
    return InvalidArgumentError("Pathname too long: " + std::to_string(path.size()) +
                                    " bytes, at most " + std::to_string(kMaxPathBytes),
                                Reason::kIllegalArgument);
  }
  ParsedPath parsed;
  parsed.components.reserve(
      std::min(kMaxPathDepth, static_cast<size_t>(std::ranges::count(path, '/'))));
  size_t at = 0;
  while (at < path.size()) {
    const size_t begin = path.find_first_not_of('/', at);
    if (begin == std::string_view::npos) break;
    const size_t end = std::min(path.find('/', begin), path.size());
    parsed.components.emplace_back(path.substr(begin, end - begin));
    at = end;
  }
  auto& names = parsed.components;
  if (names.size() >= 2 && names[0] == ".reserved" && names[1] == ".inodes") {
    if (names.size() == 2) {
      return NotFoundError("File does not exist: " + std::string(path), Reason::kFileNotFound);
    }
    int64_t id = 0;
    if (!ParseInto(names[2], &id)) {
      return NotFoundError("File does not exist: " + std::string(path), Reason::kFileNotFound);
    }
    parsed.base = InodeId(id);
    names.erase(names.begin(), names.begin() + 3);
  } else if (names.size() >= 2 && names[0] == ".reserved" && names[1] == "raw") {
    parsed.raw = true;
    names.erase(names.begin(), names.begin() + 2);
  }
  return parsed;
}

Status CheckNewPath(std::string_view path, const ParsedPath& parsed, size_t max_component_length) {
  if (Utf16Length(path) > kMaxPathLength || parsed.components.size() > kMaxPathDepth) {
    return InvalidArgumentError("Pathname too long.  Limit " + std::to_string(kMaxPathLength) +
                                " characters, " + std::to_string(kMaxPathDepth) + " levels.");
  }
  // Names travel as text: Java clients could not open what is none, others not even list its
  // folder.
  if (!IsUtf8(path)) {
    return InvalidArgumentError("Invalid path name " + Shown(path) +
                                    ": it is not UTF-8; rename the file first (convmv does)",
                                Reason::kInvalidPath);
  }
  for (const std::string& name : parsed.components) {
    if (name == "." || name == ".." || name.find(':') != std::string::npos ||
        name.find('\0') != std::string::npos) {
      return InvalidPath(path);
    }
    if (name == kSnapshotList) {
      return InvalidArgumentError("\".snapshot\" is a reserved name.", Reason::kIllegalArgument);
    }
    if (max_component_length > 0 && name.size() > max_component_length) {
      return InvalidArgumentError(
          "The maximum path component name limit of " + name + " in directory " +
              std::string(path.substr(0, path.rfind('/') + 1)) + " is exceeded: limit=" +
              std::to_string(max_component_length) + " length=" + std::to_string(name.size()),
          Reason::kPathComponentTooLong);
    }
  }
  if (!parsed.base.has_value() && !parsed.components.empty() &&
      parsed.components[0] == ".reserved") {
    return InvalidArgumentError(
        "File name \".reserved\" is reserved and cannot be created. If this is during upgrade "
        "change the name of the existing file or directory to another name before upgrading to "
        "the new release.",
        Reason::kIllegalArgument);
  }
  return Status::Ok();
}

}  // namespace tusk::namenode
