// One HTTP request on a connection of its own, whose caller writes and reads the bodies at its own
// pace. HttpClient is simpler where a body may come and go in one call.
//
//   Begin() -> [Write()* if chunked] -> Finish() -> Read()*
//
// Threads: not thread-safe; calls block.
// Life:    the destructor closes the connection, so a server sees an unfinished body break off.
// Fails:   kDeadlineExceeded, kUnavailable (connection), kDataLoss (not HTTP, or cut short).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/http/http_client.h"
#include "common/http/message_parser.h"

namespace tusk {

class HttpExchange final : public HttpBodyReader {
 public:
  // Connects. The server has been sent nothing when this fails.
  static StatusOr<std::unique_ptr<HttpExchange>> Connect(const HostPort& server,
                                                         const HttpClientOptions& options);

  const HostPort& server() const { return server_; }

  // Sends the header. `target` is the encoded path and query.
  Status Begin(std::string_view method, std::string_view target, bool has_body,
               const HttpHeaders& headers = {});
  Status Write(std::string_view piece);
  // Whether the server has answered or closed already, which it does to refuse a body.
  bool HasAnswer();
  // Returns the answer without its body. The request's body is ended first, unless `breaks_off`.
  StatusOr<HttpClientResponse> Finish(bool breaks_off = false);
  // Up to `size` bytes of the answer's body; 0 at its end.
  StatusOr<size_t> Read(char* to, size_t size) override;
  // All of it. kResourceExhausted beyond max_body_bytes.
  StatusOr<std::string> ReadAll();

 private:
  HttpExchange(Socket socket, HostPort server, const HttpClientOptions& options);
  Deadline NextDeadline() const { return Deadline::After(options_.timeout); }
  // Receives and parses some more of the answer. Interim answers (1xx) are dropped: Hadoop's
  // DataNodes send "100 Continue" unasked.
  Status Fill();

  const HostPort server_;
  const HttpClientOptions options_;
  Socket socket_;
  std::unique_ptr<MessageParser> parser_;
  int interim_answers_ = 0;
  bool has_body_ = false;
  std::string unparsed_;
  std::string unread_;  // of the body
};

}  // namespace tusk
