// A namespace that was restored or salvaged may have lost revocations, so its earlier logins must end.
//
// On disk: <name dir>/current/restored, one line: the number of the last token from before that.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/status.h"
#include "common/io/env.h"

namespace tusk::namenode {

// `current` is the folder that is, or is about to become, <name dir>/current.
Status WriteLastRestoredToken(Env* env, const std::string& current, int32_t sequence);
// Returns 0 if no login has to end.
StatusOr<int32_t> ReadLastRestoredToken(Env* env, const std::string& current);

}  // namespace tusk::namenode
