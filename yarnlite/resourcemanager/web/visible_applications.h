// What the sender of an HTTP request may see of the applications. Without secure mode that is everything.
#pragma once

#include <vector>

#include "common/http/http_message.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {

// kAccessControl unless the visitor is its owner or an administrator.
Status CheckVisitorMayView(const ResourceManager& core, const HttpRequest& request,
                           const ApplicationReport& report);

// All applications, but those of other users without their details.
std::vector<ApplicationReport> VisibleApplications(const ResourceManager& core,
                                                   const HttpRequest& request);

}  // namespace tusk::yarnlite
