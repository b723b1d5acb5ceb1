// The ResourceManager over HTTP (port 8088): pages for people, and its metrics.
//
// Threads: handlers run on the HTTP server's pool. Life: `core` outlives the server.
#pragma once

#include "common/http/cluster_links.h"
#include "common/http/http_server.h"
#include "common/metrics/registry.h"
#include "common/security/cluster_secret.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {

// The routes of overview_pages.h and application_proxy.h. `secret` is null without secure mode.
void AddClusterPages(HttpServer* server, const ResourceManager* core, const ClusterLinks& links,
                     const ClusterSecret* secret = nullptr);

// The beans ClusterMetrics and QueueMetrics, with Hadoop's attribute names.
std::vector<MetricsBean> AddClusterBeans(MetricsRegistry* registry, const ResourceManager* core);

}  // namespace tusk::yarnlite
