#include "mapreduce/server/container_environment.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "client/client_options.h"
#include "common/base/bytes.h"
#include "common/base/hex.h"
#include "common/base/text.h"
#include "common/config/hdfs_keys.h"
#include "common/config/mapred_keys.h"
#include "common/security/credentials.h"
#include "common/security/user.h"
#include "mapreduce/client/container_launch.h"
#include "yarnlite/client/master_credentials.h"

namespace tusk::mapreduce {
namespace {

std::string OptionalVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// YARN tells services' answers to containers as Base64; ours is a port of four bytes.
int FileServicePort() {
  const std::string name = std::string("NM_AUX_SERVICE_") + yarnlite::kFileServiceName;
  const auto bytes = FromBase64(OptionalVariable(name.c_str()));
  if (!bytes.ok() || bytes->size() != 4) return 0;
  return LoadBigEndian<int32_t>(bytes->data());
}

StatusOr<std::map<std::string, yarnlite::LocalResource>> ReadResources() {
  ASSIGN_OR_RETURN(std::string text, RequiredVariable(kResourcesVariable));
  ASSIGN_OR_RETURN(auto resources, DecodeResources(text));
  if (!resources.contains(kResourceList)) return resources;
  std::ifstream list(kResourceList);
  if (!list) return ErrnoError(kResourceList, errno);
  return DecodeResources(text.append(std::istreambuf_iterator<char>(list), {}));
}

}  // namespace

StatusOr<std::string> RequiredVariable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr) {
    return FailedPreconditionError(std::string("the variable ") + name +
                                   " is not set: programs are started by `tusk job run`");
  }
  return std::string(value);
}

StatusOr<int64_t> RequiredNumber(const char* name) {
  ASSIGN_OR_RETURN(const std::string text, RequiredVariable(name));
  int64_t number = 0;
  if (!ParseInto(text, &number)) {
    return InvalidArgumentError(std::string(name) + "=" + text + " is not a number");
  }
  return number;
}

StatusOr<ContainerEnvironment> ContainerEnvironment::Read() {
  ContainerEnvironment out;
  ASSIGN_OR_RETURN(const std::string container, RequiredVariable("CONTAINER_ID"));
  ASSIGN_OR_RETURN(out.container, yarnlite::ContainerId::Parse(container));
  ASSIGN_OR_RETURN(out.host, RequiredVariable("NM_HOST"));
  ASSIGN_OR_RETURN(const std::string local, RequiredVariable("LOCAL_DIRS"));
  out.local_directories = SplitNonEmpty(local, ',');
  if (out.local_directories.empty()) return FailedPreconditionError("LOCAL_DIRS is empty");
  ASSIGN_OR_RETURN(out.user, CurrentUserName());
  ASSIGN_OR_RETURN(out.resources, ReadResources());
  ASSIGN_OR_RETURN(out.staging, RequiredVariable(kStagingVariable));
  out.job_name = OptionalVariable(kJobNameVariable);
  const auto logs = SplitNonEmpty(OptionalVariable("LOG_DIRS"), ',');
  if (!logs.empty()) out.log_directory = logs.front();
  out.file_service_port = FileServicePort();
  ASSIGN_OR_RETURN(const Credentials credentials, ProcessCredentials());
  const auto secret = credentials.secrets.find(kApplicationSecret);
  if (secret == credentials.secrets.end()) {
    return FailedPreconditionError("the container's credentials hold no application secret");
  }
  out.secret = secret->second;
  out.attempt_key = yarnlite::AttemptKeyOf(credentials);
  out.job_tokens = yarnlite::TokensForContainers(credentials);
  const bool moved = out.resources.contains(kMovedJobConfiguration);
  RETURN_IF_ERROR(out.configuration.AddFile(moved ? kMovedJobConfiguration : kJobConfiguration));
  client::WaitForNameNodeRestarts(&out.configuration);
  if (!out.local_address().empty()) {
    out.configuration.Set(keys::kLocalInterfaces.name, out.local_address(), "NM_HOST");
  }
  return out;
}

StatusOr<int64_t> ContainerEnvironment::ChildMemoryMb() const {
  if (configuration.IsSet(keys::kJavaTaskMemoryMb.name))
    return configuration.Get(keys::kJavaTaskMemoryMb);
  constexpr const char* kPrograms[] = {"stream.map.streamprocessor",
                                       "stream.reduce.streamprocessor",
                                       "stream.combine.streamprocessor"};
  const bool streaming =
      std::ranges::any_of(kPrograms, [this](const char* key) { return configuration.IsSet(key); });
  if (!streaming) return 0;
  return configuration.Get(keys::kStreamingChildMemoryMb);
}

std::string ContainerEnvironment::local_address() const {
  if (unmanaged_token) return "";  // A laptop's address may change.
  in_addr v4{};
  in6_addr v6{};
  const bool address =
      inet_pton(AF_INET, host.c_str(), &v4) == 1 || inet_pton(AF_INET6, host.c_str(), &v6) == 1;
  return address ? host : "";
}

}  // namespace tusk::mapreduce
