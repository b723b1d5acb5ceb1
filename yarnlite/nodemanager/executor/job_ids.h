// The Unix id of each cluster user on this machine. It serves as user id and as group id.
//
// On disk: /var/lib/tusk-job-ids/<id>, a symbolic link whose text is the user's name. Making a link
//          is atomic and fails if it exists, so helpers that run at once need no lock. None is
//          ever removed, since files of that id may be left anywhere.
// Fails:   by Refuse.
#pragma once

#include "yarnlite/nodemanager/executor/settings.h"

namespace tusk::yarnlite {

// A user who is new here gets the lowest free id.
uid_t FindOrAssignJobId(const ExecutorSettings& settings, const char* user);

// Refuses an id outside the reserved range, and one that an account or a group has.
void CheckReserved(const ExecutorSettings& settings, uid_t id);

}  // namespace tusk::yarnlite
