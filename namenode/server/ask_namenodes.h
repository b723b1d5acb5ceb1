// How a command learns the state of NameNodes.
#pragma once

#include <vector>

#include "common/base/status.h"
#include "common/security/cluster_secret.h"
#include "namenode/ha/new_log.h"
#include "namenode/server/nameservice.h"

namespace tusk::namenode {

// Waits for each of them, ten seconds at most. The answers are in the same order.
std::vector<NamenodeAnswer> AskNamenodes(const std::vector<Nameservice::Namenode>& namenodes,
                                         const ClusterSecret& secret);

}  // namespace tusk::namenode
