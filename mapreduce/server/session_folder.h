// What a driver has instead of a container when it runs beside its user: a private folder, which
// whoever starts it has made and named in TUSK_SESSION_DIR.
//
//   settings    "key=value" and a zero byte each; they go before the site's configuration
//   shipped/    files that every runner on a cluster finds in its working directory
//   archives/   NAME/FILE each: the runners find FILE unpacked under NAME
//   syslog      the driver's log
//
// Life: the driver removes the folder when it ends.
#pragma once

#include <string>

#include "common/base/status.h"
#include "common/config/configuration.h"
#include "mapreduce/server/container_environment.h"

namespace tusk::mapreduce {

struct SessionFolder {
  std::string path;
  Configuration configuration;  // Where nobody chose a mode it is memory, as in Spark.

  static StatusOr<SessionFolder> Read();
};

// Submits the running program as an application whose master it is itself, and returns what a
// container would have told it.
StatusOr<ContainerEnvironment> SubmitUnmanaged(const SessionFolder& session);

}  // namespace tusk::mapreduce
