// One journal of a JournalNode, over gRPC or, where that is possible, over a line.
//
// Threads: thread-safe; answers come on the channel's executor or the line's thread.
// Life:    the destructor waits for the answers that are due, for kAnswerLimit at most. It is not
//          called by an answer. The executor outlives it.
#pragma once

#include <memory>
#include <string>

#include "common/concurrent/mutex.h"
#include "common/grpc/channel.h"
#include "namenode/journal/journal_peer.h"
#include "namenode/journal/server/journal_line.h"

namespace tusk::namenode {

class JournalStub final : public JournalPeer {
 public:
  static constexpr Duration kAnswerLimit = std::chrono::seconds(1);

  // `line` leads to the same JournalNode; it is null for those who ask only now and then.
  JournalStub(std::unique_ptr<GrpcChannel> channel, std::string journal,
              std::unique_ptr<JournalLine> line = nullptr);
  ~JournalStub() override;

  const std::string& name() const override { return channel_->target(); }
  void Call(JournalRequest request, std::function<void(StatusOr<JournalAnswer>)> done) override;
  void Read(JournalReadRequest request, std::function<void(StatusOr<JournalEdits>)> done) override;

 private:
  // Answers that are to come. Outlives us by the last unlock.
  struct Due {
    Mutex mu;
    CondVar none;
    int count GUARDED_BY(mu) = 0;
  };

  void Send(LineTag tag, const char* method, StatusOr<std::string> request, JournalLine::Done done);
  void SendByGrpc(const char* method, std::string request, JournalLine::Done done);

  const std::unique_ptr<GrpcChannel> channel_;
  const std::string journal_;
  const std::shared_ptr<Due> due_ = std::make_shared<Due>();
  std::unique_ptr<JournalLine> line_;
};

}  // namespace tusk::namenode
