// /proxy/APPLICATION/...: an application's own page, reached through the ResourceManager.
//
// While the application runs, GET requests are passed on to the address that its master has
// registered. The visitor chooses only the path below it. No cookie or credential is passed on and
// no redirect is followed, but for the one that adds a slash to the registered path. After the end,
// the way leads to the history page that the master named, or to that of a killed job of Tusk's.
//
// In secure mode a page is for its owner and the administrators, and is sandboxed. Requests to a master
// are signed with its attempt's key. Only the configured history server is told who the visitor is.
//
// Threads: requests run on the server's relay threads; one master or history server gets a third
//          of them at most.
// Life:    `core` outlives the server.
// Fails:   with a page that says why: 403 for an address that tracking_url.h forbids, 502 for a
//          master that does not answer, 503 for one that has too many requests open.
#pragma once

#include <string>

#include "common/http/cluster_links.h"
#include "common/http/http_server.h"
#include "common/security/cluster_secret.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {

// A Content-Security-Policy. Without allow-same-origin, a script cannot read any response of this port.
inline constexpr const char* kPageSandbox =
    "sandbox allow-scripts allow-forms allow-downloads allow-popups";

// `secret` is null without secure mode.
void AddApplicationProxy(HttpServer* server, const ResourceManager* core, const ClusterLinks& links,
                         const ClusterSecret* secret);

// Returns false where the proxy would only lead back to the ResourceManager's own page.
bool HasOwnPage(const ApplicationReport& report);

// The address of the log that tells why an application has failed, or "" if there is none. For a
// job of Tusk's it is /proxy/APPLICATION/log, which asks the history server for the failed task's
// log. Where that knows none, and for other applications, it is the master's log.
std::string FailureLogUrl(const ResourceManager& core, const ApplicationReport& report);

}  // namespace tusk::yarnlite
