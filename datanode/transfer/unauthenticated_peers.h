// The connections of a secure data port that have not shown a valid block token yet. Their number is
// limited, so they can take neither all threads nor much memory.
//
// Threads: one.
#pragma once

#include <memory>
#include <vector>

#include "datanode/transfer/peer_connection.h"

namespace tusk::datanode {

class UnauthenticatedPeers {
 public:
  // If there are `limit` already, the host with the most loses its oldest one. Refusing the new one
  // instead would let a stranger lock everybody out. `limit` is at least 1.
  void Add(const std::shared_ptr<PeerConnection>& connection, size_t limit);

 private:
  struct Peer {
    std::string host;
    std::weak_ptr<PeerConnection> connection;
  };

  void ForgetFinished();
  void EvictOne();

  std::vector<Peer> peers_;  // oldest first
};

}  // namespace tusk::datanode
