// The JSON objects of WebHDFS: ToJson for the daemons, and its reverse for our client. The field
// that wraps an object in an answer, such as "FileStatus", is the caller's business.
//
// Reading takes any JSON: a field that is missing or of another type counts as zero or empty.
#pragma once

#include <string>
#include <string_view>

#include "common/base/json.h"
#include "common/protocol/acl.h"
#include "common/protocol/file_status.h"
#include "common/protocol/snapshot.h"
#include "common/protocol/xattr.h"

namespace tusk::webhdfs {

enum class XAttrEncoding : uint8_t { kText, kHex, kBase64 };

// "755".
std::string OctalText(FsPermission permission);
// "\"text\"", "0x74" or "0sdA==". Decoding takes any other text as it is.
std::string EncodeXAttrValue(std::string_view value, XAttrEncoding encoding);
StatusOr<std::string> DecodeXAttrValue(std::string_view text);

Json ToJson(const FileStatus& status);
Json ToJson(const DirectoryListing& listing);
Json ToJson(const ContentSummary& summary);
Json ToJson(const QuotaUsage& usage);
Json ToJson(const ServerDefaults& defaults);
Json ToJson(const LocatedBlocks& blocks);
Json ToJson(const AclStatus& status);
Json ToJson(const XAttr& attribute, XAttrEncoding encoding);
Json ToJson(const StoragePolicy& policy);
Json ToJson(const SnapshottableDirectory& directory);
Json ToJson(const SnapshotStatus& snapshot);
Json ToJson(const SnapshotDiff& diff);
Json ToJson(const SnapshotDiffPage& page);
// A block in the shorter form of GETFILEBLOCKLOCATIONS.
Json ToBlockLocationJson(const LocatedBlock& block);

FileStatus ReadFileStatus(JsonView json);
DirectoryListing ReadDirectoryListing(JsonView json);
ContentSummary ReadContentSummary(JsonView json);
QuotaUsage ReadQuotaUsage(JsonView json);
ServerDefaults ReadServerDefaults(JsonView json);
LocatedBlocks ReadLocatedBlocks(JsonView json);
StatusOr<AclStatus> ReadAclStatus(JsonView json);
StatusOr<XAttr> ReadXAttr(JsonView json);
SnapshottableDirectory ReadSnapshottableDirectory(JsonView json);
SnapshotStatus ReadSnapshotStatus(JsonView json);
StatusOr<SnapshotDiff> ReadSnapshotDiff(JsonView json);

}  // namespace tusk::webhdfs
