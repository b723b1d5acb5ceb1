// One client's connection to an HttpServer: takes requests in, writes answers out.
//
// Threads: belongs to one thread at a time: the server's I/O thread while it waits for its client,
//          a pool thread while there is work. Only Shutdown may come from elsewhere.
#pragma once

#include <array>
#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/http/http_message.h"
#include "common/http/http_server.h"
#include "common/http/message_parser.h"
#include "common/net/socket.h"

namespace tusk {

class HttpConnection final : public HttpBodyReader {
 public:
  // What the connection needs next.
  enum class Next : uint8_t { kRequest, kClose, kReadable, kWritable };

  HttpConnection(Socket socket, const HttpServerOptions& options);
  // Tells the receiver of an unfinished body that no more will come.
  ~HttpConnection() override;

  int fd() const { return socket_.fd(); }
  Socket& socket() { return socket_; }
  // Whether the client's account may use this port (common/net/owner_only.h).
  const Status& admission() const { return admission_; }

  // Reads what is there, without waiting. True: a whole header stands; false: not yet.
  // kUnavailable when the client has gone; other errors are for AnswerError.
  StatusOr<bool> ReadHeader();
  // Whether bytes of the next request have come already (pipelining).
  bool has_bytes() const { return !held_.empty(); }

  // What the header says; the body is not read. Once after each ReadHeader that was true.
  StatusOr<HttpRequest> TakeRequest();
  // Reads the whole body. kResourceExhausted beyond max_body_bytes.
  Status ReadWholeBody(std::string* body);
  // HttpBodyReader: for handlers that stream.
  StatusOr<size_t> Read(char* to, size_t size) override;

  // Begins the answer, which `executor` is to continue whenever it has had to wait.
  void BeginAnswer(const HttpRequest& request, HttpResponse response, Executor* executor);
  // Moves bytes until the answer is complete, the client is not ready, or it is the turn of other
  // connections. After kReadable and kWritable it is to be called again when the socket is so.
  Next Continue();
  bool is_answering() const { return phase_ != Phase::kBetweenAnswers; }
  Executor* executor() const { return executor_; }
  // Before there is a request: 400, 431 and the like. The connection is to be closed.
  void AnswerError(const Status& status);

  // When we stop waiting for the client.
  TimePoint give_up_at() const { return give_up_at_; }

 private:
  enum class Phase : uint8_t { kBetweenAnswers, kReceiving, kSending, kDraining };

  // Returns false until the first byte has come.
  StatusOr<bool> StartTls();
  Status SendContinue();
  Status FillBody();
  // Each step returns false if the socket was not ready for it.
  bool ReceiveStep();
  bool SendStep();
  bool DrainStep();
  // Reads into buffer_ without waiting. Empty: nothing has come. kUnavailable at the end.
  StatusOr<std::string_view> ReceiveReady();
  Status Deliver(std::string_view bytes);
  void EndReceiving(const Status& outcome);
  void BeginSending();
  std::string Header(int64_t length) const;
  // Puts the next piece of the body into unsent_. Returns false when there is none.
  StatusOr<bool> FetchPiece();
  Status SendFiles(const std::vector<HttpFileRange>& files);
  void EndSending(const Status& outcome);
  char* Buffer();
  Deadline SendDeadline() const { return Deadline::After(options_.send_timeout); }

  const HttpServerOptions& options_;
  Socket socket_;
  const Status admission_;
  bool awaits_tls_;
  bool skipped_tls_ = false;
  std::string held_;  // received, not yet parsed
  std::unique_ptr<MessageParser> parser_;
  bool request_begun_ = false;  // its first byte is there
  std::string body_;            // parsed, not yet read
  size_t body_at_ = 0;
  bool wants_continue_ = false;
  TimePoint give_up_at_;

  // Of the answer that is under way.
  Phase phase_ = Phase::kBetweenAnswers;
  Executor* executor_ = nullptr;
  HttpResponse response_;
  bool is_head_ = false;
  bool keep_alive_ = false;
  std::string head_;                        // the header, or the size line of a chunk
  std::array<std::string_view, 3> unsent_;  // They point into head_, response_.body and buffer_.
  std::unique_ptr<char[]> buffer_;
};

}  // namespace tusk
