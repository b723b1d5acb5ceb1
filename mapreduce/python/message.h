// What the engine and Python say to each other over a unix socket (docs/design/python.md). Java
// jobs use the same framing.
//
//   message = count:u32 length:u32{count} bytes{count}      in the machine's byte order
//
// A message is a list of byte strings. Numbers are decimal text, and a list within a message is
// its length followed by its items.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/net/socket.h"
#include "mapreduce/api/job_options.h"

namespace tusk::mapreduce::python {

using Fields = std::vector<std::string>;

// Hands out the fields of a received message in their order. A field that is missing or no number
// reads as empty or 0, so one look at status() after the last one is enough.
class Message {
 public:
  explicit Message(Fields fields) : fields_(std::move(fields)) {}

  std::string Text();
  int64_t Number();
  int Int() { return static_cast<int>(Number()); }
  // Returns the length of a list, which is never more than there are fields left.
  size_t Count();
  Fields Texts();
  std::vector<int> Ints();
  // Takes a list of keys and values in turn.
  JobOptions Options();

  bool AtEnd() const { return next_ == fields_.size(); }
  Status status() const;

 private:
  Fields fields_;
  size_t next_ = 0;
  bool damaged_ = false;
};

// The socket may also be one end of a pipe. The process must ignore SIGPIPE, as drivers and runners do.
// Threads: one thread may send while another one receives.
// Fails:   kUnavailable when the other side has gone; afterwards the channel is of no use.
class Channel {
 public:
  // While the other side keeps us waiting this is asked every 10 ms; an error ends the wait.
  using Patience = std::function<Status()>;

  explicit Channel(Socket socket) : socket_(std::move(socket)) {}

  Status Send(const std::vector<std::string_view>& fields, const Patience& patience = {});
  Status Send(const Fields& fields, const Patience& patience = {});
  // A message above `max_bytes` is kResourceExhausted, before any room is made for it.
  StatusOr<Message> Receive(int64_t max_bytes, const Patience& patience = {});

  Socket& socket() { return socket_; }

 private:
  Status Write(std::string_view bytes, const Patience& patience);
  Status Read(void* to, size_t size, const Patience& patience);
  Status Wait(short event, const Patience& patience);

  Socket socket_;
  std::string buffer_ = std::string(16 << 10, '\0');
  std::string_view unread_;  // It points into buffer_.
};

}  // namespace tusk::mapreduce::python
