// Encrypts for code that knows only sockets: a thread copies between TLS and a unix socket.
#pragma once

#include <openssl/ssl.h>

namespace tusk::ports {

// Takes over an established connection and its socket. Returns the application's end, which does
// not block, or -1 with errno. When either side closes, the other is closed after the last byte.
int StartRelay(SSL* tls);

// Returns the poll events after which a TLS call with this result can be repeated, or 0 if the
// connection has ended.
short EventsToRetry(const SSL* tls, int result);

}  // namespace tusk::ports
