// What a program finds in its container: who it is, where its node is, its job's configuration.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/config/configuration.h"
#include "common/protocol/token.h"
#include "yarnlite/api/container.h"
#include "yarnlite/api/ids.h"

namespace tusk::mapreduce {

struct ContainerEnvironment {
  yarnlite::ContainerId container;
  std::string host;                            // the node's, as it registered
  std::vector<std::string> local_directories;  // the application's, one per disk
  std::string log_directory;
  std::string user;
  std::string secret;  // the application's
  // In secure mode a driver has these (yarnlite/client/master_credentials.h).
  std::string attempt_key;
  std::map<std::string, Token> job_tokens;
  std::string job_name;
  std::string staging;        // the application's directory in the DFS
  int file_service_port = 0;  // of the node's local file service; 0: it has none
  std::map<std::string, yarnlite::LocalResource> resources;
  Configuration configuration;  // job.xml
  // Set for a driver that has no container, but has submitted itself (session_folder.h).
  std::optional<Token> unmanaged_token;

  // kFailedPrecondition naming the variable that is missing.
  static StatusOr<ContainerEnvironment> Read();

  yarnlite::ApplicationId application() const { return container.attempt.application; }
  int attempt() const { return container.attempt.attempt; }
  // What one program of a streaming job, or one JVM of a Java job, may take; 0 in other jobs.
  StatusOr<int64_t> ChildMemoryMb() const;
  // The node's address for our sockets; empty when the node registered by a name, and in a session.
  std::string local_address() const;
};

// A variable's value, or kFailedPrecondition.
StatusOr<std::string> RequiredVariable(const char* name);
StatusOr<int64_t> RequiredNumber(const char* name);

}  // namespace tusk::mapreduce
