// Accepts the connections of one port, and passes on those whose peer has the session's key.
//
// Threads: one for each port. It runs all handshakes side by side, so a slow peer delays no other.
// Fails:   a connection without the key is closed silently.
#pragma once

#include "mapreduce/python/ports/connection.h"

namespace tusk::ports {

// Takes over `listener`, which must not block, and the unix socket `queue`. To that it sends the
// descriptor of each authenticated connection, as an int. It closes both when the queue's other
// end is shut down for writing. Returns false, with errno, if it cannot start.
bool StartAcceptor(int listener, int queue, const SessionKey& key);

}  // namespace tusk::ports
