// An HDFS as a FileSystem over WebHDFS, for a machine that reaches only the cluster's HTTP ports. It
// is a DfsClient whose ClientProtocol speaks HTTP, and whose bytes go through one DataNode.
//
// Fails:   a writer cannot flush or sync, and learns of most errors only in a later Write or in Close.
//          A reader goes on at the same byte when its connection breaks.
#pragma once

#include <memory>

#include "client/client_options.h"
#include "client/file_system.h"

namespace tusk::client {

inline bool IsWebHdfsScheme(std::string_view scheme) {
  return scheme == "webhdfs" || scheme == "swebhdfs";
}

// `options.namenodes` are HTTP addresses.
std::shared_ptr<FileSystem> MakeWebHdfsClient(ClientOptions options);

}  // namespace tusk::client
