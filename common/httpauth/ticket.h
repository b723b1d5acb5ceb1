// A ticket is a text that one daemon signs and any daemon can check. It is valid for one scope only,
// such as one browser or one URL. The scope is signed but not sent: the receiver supplies it.
//
//   ticket = URL-safe Base64 of: HMAC-SHA256, expiry in milliseconds since 1970 (8 bytes), content
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/security/cluster_secret.h"

namespace tusk {

std::string SignTicket(const ClusterSecret& secret, std::string_view content,
                       std::string_view scope, int64_t expires_ms);

// Returns the content, unless the ticket is damaged, has expired, or is for another scope.
std::optional<std::string> VerifyTicket(const ClusterSecret& secret, std::string_view ticket,
                                        std::string_view scope, const Clock* clock = Clock::Real());

}  // namespace tusk
