#include "datanode/transfer/unauthenticated_peers.h"

#include <algorithm>
#include <map>

namespace tusk::datanode {

void UnauthenticatedPeers::Add(const std::shared_ptr<PeerConnection>& connection, size_t limit) {
  if (peers_.size() >= limit) ForgetFinished();
  while (peers_.size() >= limit) EvictOne();
  const std::string& address = connection->peer();
  peers_.push_back({address.substr(0, address.rfind(':')), connection});
}

void UnauthenticatedPeers::ForgetFinished() {
  std::erase_if(peers_, [](const Peer& peer) {
    const std::shared_ptr<PeerConnection> connection = peer.connection.lock();
    return connection == nullptr || !connection->awaits_token();
  });
}

void UnauthenticatedPeers::EvictOne() {
  std::map<std::string, int> per_host;
  for (const Peer& peer : peers_) ++per_host[peer.host];
  const auto evicted =
      std::ranges::max_element(peers_, {}, [&](const Peer& peer) { return per_host[peer.host]; });
  if (const auto connection = evicted->connection.lock()) connection->Shutdown();
  peers_.erase(evicted);
}

}  // namespace tusk::datanode
