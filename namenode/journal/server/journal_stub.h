// One journal of a JournalNode, over gRPC.
//
// Threads: thread-safe; answers come on the channel's executor.
// Life:    the destructor waits for the answers that are due, for kAnswerLimit at most. It is not
//          called on the executor, which outlives it.
#pragma once

#include <memory>
#include <string>

#include "common/concurrent/mutex.h"
#include "common/concurrent/timer.h"
#include "common/grpc/channel.h"
#include "namenode/journal/journal_peer.h"
#include "namenode/journal/server/journal_line.h"

namespace tusk::namenode {

class JournalStub final : public JournalPeer {
 public:
  static constexpr Duration kAnswerLimit = std::chrono::seconds(1);

  // With a timer, which outlives it, requests go over calls that stay open.
  JournalStub(std::unique_ptr<GrpcChannel> channel, std::string journal, Timer* timer = nullptr);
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

  void Send(JournalLine* line, const char* method, StatusOr<std::string> request,
            std::function<void(StatusOr<std::string>)> done);

  const std::unique_ptr<GrpcChannel> channel_;
  const std::string journal_;
  std::unique_ptr<JournalLine> calls_;
  std::unique_ptr<JournalLine> reads_;
  const std::shared_ptr<Due> due_ = std::make_shared<Due>();
};

}  // namespace tusk::namenode
