// The ResourceManager's pages for people: the jobs, one application's attempts, and the workers.
#pragma once

#include "common/http/cluster_links.h"
#include "common/http/http_server.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {

// "/", "/cluster", "/cluster/app/{id}" and "/cluster/nodes". `core` outlives the server.
void AddOverviewPages(HttpServer* server, const ResourceManager* core, const ClusterLinks& links);

}  // namespace tusk::yarnlite
