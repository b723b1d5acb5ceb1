// The SASL handshake that encrypts a connection to the data port (docs/formats/credentials.md). Each side
// proves that it knows the encryption key, without revealing it. Afterwards the socket has its cipher.
#pragma once

#include <string_view>

#include "common/net/socket.h"
#include "common/security/block_token.h"

namespace tusk {

inline constexpr std::string_view kHandshakeMagic = "\xde\xad\xbe\xef";

// The client's side. After kInvalidBlockToken, a new key on a new connection may succeed.
Status StartDataEncryption(Socket* socket, const DataEncryptionKey& key, const Deadline& deadline);

// The DataNode's side. It also tells the client why it refuses.
Status AcceptDataEncryption(Socket* socket, const BlockTokens& tokens, const Deadline& deadline);

}  // namespace tusk
