// The one answer to "is this NameNode active?": HaRole::state. It includes the journal's lease, so
// it may change with the mere passing of time.
#pragma once

#include <cstdint>

namespace tusk::namenode {

enum class RoleState : uint8_t {
  kStandby,      // also on its way to become active
  kActive,       // the journal confirms that nobody else can be
  kLeaving,      // still confirmed, but it takes no new calls
  kUnconfirmed,  // its turn has not ended, but another one's may have begun: nobody is answered
};

// Whether an answer may leave: nobody else can have changed what it tells since it was computed.
constexpr bool MayAnswer(RoleState state) {
  return state == RoleState::kActive || state == RoleState::kLeaving;
}

}  // namespace tusk::namenode
