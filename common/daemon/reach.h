// What the configuration says about who reaches a cluster: which accounts, on which addresses, and by
// which names.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/config/configuration.h"

namespace tusk {

// Whether fs.defaultFS is on loopback. Without HDFS, whether no key puts the ResourceManager elsewhere.
bool IsClusterOnLoopback(const Configuration& conf);

// Whether the cluster admits no other account of its machine (common/net/owner_only.h).
StatusOr<bool> IsOwnerOnly(const Configuration& conf);

// Returns the name for OwnHost::Find. That is `configured`, unless it names no host and the cluster is on
// loopback: then it is localhost, provided that none of `address_keys` is set to another address.
std::string HostOrLoopback(const Configuration& conf, const std::string& configured,
                           std::initializer_list<const StringKey*> address_keys);

// Lets browsers call this process by the machine's name, by the cluster's configured host names, and by
// those of tusk.http.allowed-hosts (common/net/known_hosts.h).
Status AddConfiguredHosts(const Configuration& conf);

}  // namespace tusk
