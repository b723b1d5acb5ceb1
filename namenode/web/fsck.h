// fsck: looks at every file below a path and says which blocks are missing, corrupt or too few, in
// the text form of Hadoop's (`hdfs fsck` prints it as it comes).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/http/http_message.h"
#include "namenode/web/namenode_view.h"

namespace tusk::namenode {

struct FsckRequest {
  std::string path = "/";
  User user;
  std::string peer;               // who asks
  bool files = false;             // a line for each file
  bool blocks = false;            // ... and each block
  bool locations = false;         // ... and where its replicas are
  bool racks = false;             // ... with their racks
  bool replica_details = false;   // ... and LIVE, EXCESS, CORRUPT or STALE_NODE for each
  bool open_for_write = false;    // also files that are being written
  bool list_corrupt = false;      // only the list of damaged files
  bool list_continued = false;    // ... which the caller has already
  bool upgrade_domains = false;   // with each replica; there are none
  bool snapshots = false;         // also the files of snapshots, after the others
  bool storage_policies = false;  // a summary of the kinds of storage
  bool maintenance = false;       // of a block's replicas, how many are in maintenance: none
  std::optional<std::vector<std::string>> block_names;  // only these blocks, and no walk
  std::string change;                                   // "move" or "delete", which is refused

  // Hadoop's parameters. Two ask for what happens anyway: showprogress, and replicate, since misplaced
  // blocks are always copied.
  static StatusOr<FsckRequest> FromHttp(const HttpRequest& request);
};

// The report, piece by piece as the walk goes on.
HttpGenerator RunFsck(const NamenodeView& view, FsckRequest request);

}  // namespace tusk::namenode
