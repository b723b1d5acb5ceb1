#include "mapreduce/python/message.h"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <limits>

#include "common/base/text.h"

namespace tusk::mapreduce::python {
namespace {

constexpr int kPatienceMillis = 10;
constexpr size_t kCopiedBytes = 32 << 10;  // Larger fields are sent from where they lie.

Status Gone() {
  return UnavailableError("the connection to Python has ended");
}

Status TooLarge(int64_t bytes) {
  return ResourceExhaustedError("records of " + std::to_string(bytes >> 20) +
                                " MB in one piece are more than can pass between Python and the "
                                "engine: make smaller records, or raise spark.executor.memory");
}

}  // namespace

std::string Message::Text() {
  damaged_ |= AtEnd();
  return AtEnd() ? std::string() : std::move(fields_[next_++]);
}

int64_t Message::Number() {
  const std::string text = Text();
  int64_t number = 0;
  damaged_ |= !ParseInto(text, &number);
  return number;
}

size_t Message::Count() {
  const auto count = static_cast<size_t>(Number());
  damaged_ |= count > fields_.size() - next_;
  return damaged_ ? 0 : count;
}

Fields Message::Texts() {
  Fields texts(Count());
  for (std::string& text : texts) text = Text();
  return texts;
}

std::vector<int> Message::Ints() {
  std::vector<int> numbers(Count());
  for (int& number : numbers) number = Int();
  return numbers;
}

JobOptions Message::Options() {
  const Fields texts = Texts();
  JobOptions options;
  for (size_t i = 0; i + 1 < texts.size(); i += 2) options.Set(texts[i], texts[i + 1]);
  return options;
}

Status Message::status() const {
  return damaged_ ? InvalidArgumentError("Python has sent a message that the engine cannot read")
                  : Status::Ok();
}

Status Channel::Wait(short event, const Patience& patience) {
  if (errno != EAGAIN && errno != EINTR) return Gone();
  pollfd wanted{socket_.fd(), event, 0};
  const int ready = ::poll(&wanted, 1, patience ? kPatienceMillis : -1);
  return ready == 0 ? patience() : Status::Ok();
}

Status Channel::Write(std::string_view bytes, const Patience& patience) {
  while (!bytes.empty()) {
    const ssize_t sent = ::write(socket_.fd(), bytes.data(), bytes.size());
    if (sent < 0) RETURN_IF_ERROR(Wait(POLLOUT, patience));
    if (sent > 0) bytes.remove_prefix(static_cast<size_t>(sent));
  }
  return Status::Ok();
}

Status Channel::Read(void* to, size_t size, const Patience& patience) {
  for (char* at = static_cast<char*>(to);;) {
    const size_t copied = unread_.copy(at, size);
    unread_.remove_prefix(copied);
    at += copied;
    size -= copied;
    if (size == 0) return Status::Ok();
    const bool direct = size >= buffer_.size();
    const ssize_t got =
        ::read(socket_.fd(), direct ? at : buffer_.data(), direct ? size : buffer_.size());
    if (got == 0) return Gone();
    if (got < 0) {
      RETURN_IF_ERROR(Wait(POLLIN, patience));
    } else if (direct) {
      at += got;
      size -= static_cast<size_t>(got);
    } else {
      unread_ = {buffer_.data(), static_cast<size_t>(got)};
    }
  }
}

Status Channel::Send(const Fields& fields, const Patience& patience) {
  return Send(std::vector<std::string_view>(fields.begin(), fields.end()), patience);
}

Status Channel::Send(const std::vector<std::string_view>& fields, const Patience& patience) {
  std::string gathered;
  Writer head(&gathered);
  head.Raw(static_cast<uint32_t>(fields.size()));
  for (const std::string_view field : fields) {
    if (field.size() > std::numeric_limits<uint32_t>::max()) return TooLarge(std::ssize(field));
    head.Raw(static_cast<uint32_t>(field.size()));
  }
  for (const std::string_view field : fields) {
    if (field.size() <= kCopiedBytes) {
      gathered += field;
      continue;
    }
    RETURN_IF_ERROR(Write(std::exchange(gathered, {}), patience));
    RETURN_IF_ERROR(Write(field, patience));
  }
  return Write(gathered, patience);
}

StatusOr<Message> Channel::Receive(int64_t max_bytes, const Patience& patience) {
  uint32_t count = 0;
  RETURN_IF_ERROR(Read(&count, sizeof(count), patience));
  auto bytes = static_cast<int64_t>(count * sizeof(std::string));
  if (bytes > max_bytes) return TooLarge(bytes);
  std::vector<uint32_t> lengths(count);
  RETURN_IF_ERROR(Read(lengths.data(), count * sizeof(uint32_t), patience));
  for (const uint32_t length : lengths) bytes += length;
  if (bytes > max_bytes) return TooLarge(bytes);
  Fields fields;
  for (const uint32_t length : lengths) {
    RETURN_IF_ERROR(Read(fields.emplace_back(length, '\0').data(), length, patience));
  }
  return Message(std::move(fields));
}

}  // namespace tusk::mapreduce::python
