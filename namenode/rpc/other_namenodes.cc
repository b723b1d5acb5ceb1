#include "namenode/rpc/other_namenodes.h"

#include <atomic>
#include <memory>
#include <utility>

namespace tusk::namenode {
namespace {

constexpr Duration kLimit = std::chrono::seconds(1);

}  // namespace

OtherNamenodes::OtherNamenodes(const std::vector<HostPort>& addresses, const RpcIdentity& identity)
    : client_({.connect_timeout = kLimit, .call_timeout = kLimit}) {
  for (const HostPort& address : addresses) {
    others_.emplace_back(&client_, address, identity, kLimit);
  }
}

void OtherNamenodes::AskActive(std::function<void(bool)> answer) {
  if (others_.empty()) return answer(false);
  struct Question {
    std::function<void(bool)> answer;
    std::atomic<size_t> open;
    std::atomic<bool> answered = false;
  };
  const auto question = std::make_shared<Question>();
  question->answer = std::move(answer);
  question->open = others_.size();
  for (HaServiceStub& other : others_) {
    other.AskStatus([question](const StatusOr<HaServiceStatus>& status) {
      const bool active = status.ok() && status->state == HaServiceState::kActive;
      const bool last = --question->open == 0;
      if ((active || last) && !question->answered.exchange(true)) question->answer(active);
    });
  }
}

}  // namespace tusk::namenode
