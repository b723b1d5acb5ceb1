#include "namenode/journal/server/journal_stub.h"

#include <utility>

#include "namenode/journal/server/journal_codec.h"

namespace tusk::namenode {

JournalStub::JournalStub(std::unique_ptr<GrpcChannel> channel, std::string journal,
                         std::unique_ptr<JournalLine> line)
    : channel_(std::move(channel)), journal_(std::move(journal)), line_(std::move(line)) {}

JournalStub::~JournalStub() {
  line_.reset();  // What was under way on it is repeated: it may be a release, our last word.
  MutexLock lock(due_->mu);
  while (due_->count > 0) due_->none.Wait(due_->mu);
}

void JournalStub::SendByGrpc(const char* method, std::string request, JournalLine::Done done) {
  {
    MutexLock lock(due_->mu);
    ++due_->count;
  }
  channel_->Call(method, std::move(request), kAnswerLimit,
                 [due = due_, done = std::move(done)](StatusOr<std::string> answer) {
                   done(std::move(answer));
                   MutexLock lock(due->mu);
                   if (--due->count == 0) due->none.NotifyAll();
                 });
}

// A journal takes no harm from hearing a request twice, so what the line has failed to carry is repeated.
void JournalStub::Send(LineTag tag, const char* method, StatusOr<std::string> request,
                       JournalLine::Done done) {
  if (!request.ok()) return done(request.status());
  if (line_ == nullptr) return SendByGrpc(method, *std::move(request), std::move(done));
  const auto bytes = std::make_shared<const std::string>(*std::move(request));
  const auto from_line = [=, this](StatusOr<std::string> answer) {
    answer.status().code() == Code::kUnavailable ? SendByGrpc(method, *bytes, done)
                                                 : done(std::move(answer));
  };
  if (!line_->TryAsk(tag, *bytes, from_line)) SendByGrpc(method, *bytes, std::move(done));
}

void JournalStub::Call(JournalRequest request, std::function<void(StatusOr<JournalAnswer>)> done) {
  Send(LineTag::kCall, kJournalCallMethod, PackRequest(journal_, request),
       [done = std::move(done)](const StatusOr<std::string>& answer) {
         done(answer.ok() ? UnpackAnswer(*answer) : answer.status());
       });
}

void JournalStub::Read(JournalReadRequest request,
                       std::function<void(StatusOr<JournalEdits>)> done) {
  Send(LineTag::kRead, kJournalReadMethod, PackRead(journal_, request),
       [done = std::move(done)](const StatusOr<std::string>& answer) {
         done(answer.ok() ? UnpackEdits(*answer) : answer.status());
       });
}

}  // namespace tusk::namenode
