#include "namenode/journal/server/journal_stub.h"

#include <utility>

#include "namenode/journal/server/journal_codec.h"

namespace tusk::namenode {

JournalStub::JournalStub(std::unique_ptr<GrpcChannel> channel, std::string journal, Timer* timer)
    : channel_(std::move(channel)), journal_(std::move(journal)) {
  if (timer == nullptr) return;
  calls_ = std::make_unique<JournalLine>(channel_.get(), kJournalCallLine, timer, kAnswerLimit);
  reads_ = std::make_unique<JournalLine>(channel_.get(), kJournalReadLine, timer, kAnswerLimit);
}

JournalStub::~JournalStub() {
  calls_.reset();
  reads_.reset();
  MutexLock lock(due_->mu);
  while (due_->count > 0) due_->none.Wait(due_->mu);
}

void JournalStub::Send(JournalLine* line, const char* method, StatusOr<std::string> request,
                       std::function<void(StatusOr<std::string>)> done) {
  if (!request.ok()) return done(request.status());
  if (line != nullptr) return line->Ask(*request, std::move(done));
  {
    MutexLock lock(due_->mu);
    ++due_->count;
  }
  channel_->Call(method, *std::move(request), kAnswerLimit,
                 [due = due_, done = std::move(done)](StatusOr<std::string> answer) {
                   done(std::move(answer));
                   MutexLock lock(due->mu);
                   if (--due->count == 0) due->none.NotifyAll();
                 });
}

void JournalStub::Call(JournalRequest request, std::function<void(StatusOr<JournalAnswer>)> done) {
  auto unpack = [done = std::move(done)](const StatusOr<std::string>& answer) {
    done(answer.ok() ? UnpackAnswer(*answer) : answer.status());
  };
  // A release may be the last word of its process, and the lines end without waiting.
  JournalLine* const line = request.kind == JournalRequest::Kind::kRelease ? nullptr : calls_.get();
  Send(line, kJournalCallMethod, PackRequest(journal_, request), std::move(unpack));
}

void JournalStub::Read(JournalReadRequest request,
                       std::function<void(StatusOr<JournalEdits>)> done) {
  Send(reads_.get(), kJournalReadMethod, PackRead(journal_, request),
       [done = std::move(done)](const StatusOr<std::string>& answer) {
         done(answer.ok() ? UnpackEdits(*answer) : answer.status());
       });
}

}  // namespace tusk::namenode
