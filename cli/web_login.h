// How commands log in at the daemons' HTTP ports.
#pragma once

#include <string>

#include "common/config/configuration.h"
#include "common/http/http_message.h"

namespace tusk::cli {

// The headers for a daemon of the configured cluster; none without secure mode. It also sets up TLS.
StatusOr<HttpHeaders> LoginHeaders(const Configuration& conf);

// The same for the NameNodes of `uri`, which may be another cluster's and then do not get our token.
StatusOr<HttpHeaders> NameNodeLoginHeaders(const Configuration& conf, const std::string& uri);

}  // namespace tusk::cli
