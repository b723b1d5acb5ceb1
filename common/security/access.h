// Who may call an RPC method or an HTTP route in secure mode. Each one declares this where it is
// registered, and its server checks it before the handler runs.
#pragma once

#include <cstdint>
#include <string_view>

namespace tusk {

enum class Access : uint8_t {
  kNobody,         // Nothing was declared.
  kPublic,         // Anybody, without credentials.
  kSigned,         // The handler checks a signature or a service token, such as a block token.
  kUser,           // Any user who is logged in.
  kOwner,          // Likewise, and the handler checks permissions or ownership.
  kAdministrator,  // The daemons' account, and the members of dfs.permissions.superusergroup.
  kDaemon,         // Only the holders of the cluster secret.
};

constexpr std::string_view AccessName(Access access) {
  constexpr std::string_view kNames[] = {"nobody", "public",        "signed", "user",
                                         "owner",  "administrator", "daemon"};
  return kNames[static_cast<int>(access)];
}

}  // namespace tusk
