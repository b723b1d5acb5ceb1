// Refuses a browser that calls this process by a foreign name (common/net/known_hosts.h). HttpServer
// checks every request so. Other programs may use any name.
#pragma once

#include "common/base/status.h"
#include "common/http/http_message.h"

namespace tusk {

// Whether the request may come from a browser. A script can change some of the headers that show
// this, but it cannot remove them all.
bool IsFromBrowser(const HttpRequest& request);

Status CheckHostOfBrowser(const HttpRequest& request);

}  // namespace tusk
