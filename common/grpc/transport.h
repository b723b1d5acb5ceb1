// gRPC as our side sees it: channels that make calls, listeners that take them.
//
// transport.cc is the only file of the tree that includes gRPC. It is compiled without
// -fsanitize=thread, because Debian's gRPC is not instrumented and what its locks order is
// invisible to ThreadSanitizer. Users take GrpcChannel and GrpcServer, not this.
#pragma once

#include "common/grpc/wire.h"

namespace tusk {

// First local of a main() that uses gRPC: starts the library and ends it after everything else.
class GrpcLife {
 public:
  GrpcLife();
  ~GrpcLife();
  GrpcLife(const GrpcLife&) = delete;
  GrpcLife& operator=(const GrpcLife&) = delete;
};

// The PEM texts for mutual TLS; all are "" without it. Holding a certificate of this authority is
// what admits a peer, so all certificates name one host.
struct WireTls {
  static constexpr const char* kHost = "tusk.internal";
  const char* authority;
  const char* certificate;
  const char* private_key;
};

// A connection to one server, made when first needed and made again when it breaks (back-off 100 ms
// to 1 s, keepalive 10 s / 5 s, no proxies).
class WireChannel {
 public:
  virtual ~WireChannel() = default;
  // `signature` goes into the call's header; `timeout_millis` 0: no limit. The caller owns it.
  virtual Wire* NewCall(const char* method, const char* signature, long timeout_millis) = 0;
};

// `target`: "host:port". `local_address`: the address sockets are bound to, as text; "" for any.
// The caller owns the result.
WireChannel* DialWire(const char* target, const char* local_address, WireTls tls);

struct IncomingCall {
  const char* method;
  const char* signature;  // "" when there is none
  const char* peer;       // "127.0.0.1:41234"
};

class WireAcceptor {
 public:
  // On gRPC's thread: must not block. Takes the wire; its Begin may come later.
  virtual void Accept(const IncomingCall& call, Wire* wire) = 0;

 protected:
  ~WireAcceptor() = default;
};

class WireListener {
 public:
  virtual ~WireListener() = default;
  virtual int port() const = 0;
  // Takes an accepted connection, of which nothing has been read. Only without addresses, and not after Stop.
  virtual void Adopt(int fd) = 0;
  // Takes no more calls, and cancels those still open after `limit_millis`. Waits for their end.
  virtual void Stop(long limit_millis) = 0;
};

// `addresses`: "127.0.0.1:8021", as text; port() is the first one's. nullptr when one of them
// cannot be bound. Without any it serves what it is given by Adopt. The caller owns the result.
WireListener* ListenWire(const char* const* addresses, int count, WireAcceptor* acceptor,
                         WireTls tls);

}  // namespace tusk
