// Localized files come from the DFS (or any file system the client library knows), read as the
// submitting user. In secure mode only the container's tokens prove who that is.
//
// Threads: thread-safe; blocks. Each call has its own connection, so nothing is kept for a user.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "client/file_system.h"
#include "common/config/configuration.h"
#include "yarnlite/nodemanager/localizer.h"

namespace tusk::yarnlite {

class DfsResourceSource final : public ResourceSource {
 public:
  explicit DfsResourceSource(Configuration conf);

  StatusOr<Info> Stat(const std::string& uri, const Requester& requester) override;
  Status Fetch(const std::string& uri, const Requester& requester,
               const std::string& to_file) override;

 private:
  struct Place {
    std::shared_ptr<FileSystem> files;
    std::string path;
  };
  StatusOr<Place> Find(const std::string& uri, const Requester& requester);

  Configuration conf_;
};

}  // namespace tusk::yarnlite
