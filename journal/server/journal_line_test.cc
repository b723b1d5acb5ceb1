// A line and the port that it leads to, over real sockets.
#include "journal/server/journal_line.h"

#include <gtest/gtest.h>

#include "common/concurrent/notification.h"
#include "common/concurrent/thread_pool.h"
#include "common/grpc/channel.h"
#include "common/net/testing/reserved_port.h"
#include "common/testing/eventually.h"
#include "common/testing/status_matchers.h"
#include "common/testing/temp_dir.h"
#include "journal/server/journal_codec.h"
#include "journal/server/journal_port.h"

namespace tusk::journal {
namespace {

using std::chrono::seconds;

ClusterSecret Secret(char of = 's') {
  return *ClusterSecret::FromBytes(std::string(32, of));
}
Deadline Soon() {
  return Deadline::After(seconds(20));
}
std::string Question() {
  return *PackRequest("ns1", {.kind = JournalRequest::Kind::kAsk});
}

// A request, as soon as the line takes it.
class Asked {
 public:
  Asked(JournalLine* line, LineTag tag, const std::string& request) {
    const JournalLine::Done done = [this](StatusOr<std::string> answer) {
      answer_ = std::move(answer);
      answered_.Notify();
    };
    CHECK(Eventually(seconds(20), [&] { return line->TryAsk(tag, request, done); }));
  }
  StatusOr<std::string> Answer() {
    answered_.Wait();
    return answer_;
  }

 private:
  StatusOr<std::string> answer_ = InternalError("no answer");
  Notification answered_;
};

class JournalPortTest : public testing::Test {
 protected:
  JournalPortTest() { Open(); }
  void Open() {
    port_ = JournalPort::Start(address(), &host_, Secret(), Clock::Real(), &calls_).value();
  }
  HostPort address() const { return {"127.0.0.1", reserved_.number()}; }
  Socket Dial() const { return Socket::Connect(address(), {}).value(); }
  static bool IsClosed(Socket* socket) {
    return ReceiveLineFrame(socket, Soon()).status().code() == Code::kUnavailable;
  }

  TempDir dir_;
  ThreadPool calls_{"calls", 2};
  JournalHost host_{{.dir = dir_.path()}, Env::Posix(), Clock::Real(), nullptr};
  const ReservedPort reserved_;
  std::unique_ptr<JournalPort> port_;
};

TEST_F(JournalPortTest, ALineCarriesAnswersAndErrorsAndComesBackWithItsJournalNode) {
  JournalLine line(address(), Secret(), Clock::Real(), seconds(20));
  ASSERT_OK_AND_ASSIGN(const std::string answer, Asked(&line, LineTag::kCall, Question()).Answer());
  EXPECT_OK(UnpackAnswer(answer));
  EXPECT_THAT(Asked(&line, LineTag::kRead, *PackRead("../up", {})).Answer(),
              MessageContains("cannot be called"));
  port_.reset();
  Open();
  EXPECT_TRUE(Eventually(seconds(20),
                         [&] { return Asked(&line, LineTag::kCall, Question()).Answer().ok(); }));
}

TEST_F(JournalPortTest, NobodyIsHeardWithoutTheSecret) {
  const int64_t now = Clock::Real()->WallMillis();
  const std::string hello = Secret().Sign(kLineMethod, "namenode", now);
  Socket member = Dial();
  SendLineFrame(&member, LineTag::kHello, hello);
  EXPECT_OK(ReceiveLineFrame(&member, Soon()));
  const std::pair<LineTag, std::string> first_words[] = {
      {LineTag::kHello, hello},  // overheard and repeated
      {LineTag::kHello, Secret('x').Sign(kLineMethod, "namenode", now)},
      {LineTag::kCall, Question()},
      {LineTag::kHello, std::string(kMaxLineBody + 1, 'x')}};
  for (const auto& [tag, body] : first_words) {
    Socket stranger = Dial();
    SendLineFrame(&stranger, tag, body);
    EXPECT_TRUE(IsClosed(&stranger));
  }
  EXPECT_FALSE(Env::Posix()->Exists(dir_.File("ns1")));
}

TEST_F(JournalPortTest, SilentConnectionsKeepNobodyOut) {
  std::vector<Socket> silent;
  for (int i = 0; i < 300; ++i) silent.push_back(Dial());
  EXPECT_TRUE(IsClosed(&silent.front()));
  JournalLine line(address(), Secret(), Clock::Real(), seconds(20));
  EXPECT_OK(Asked(&line, LineTag::kCall, Question()).Answer());
  GrpcChannel channel({.target = address().ToString()}, Secret(), Clock::Real(), &calls_);
  EXPECT_OK(channel.CallAndWait(kJournalCallMethod, Question(), seconds(20)));
}

TEST(JournalLineTest, ItTakesOneSmallRequestAtATimeAndGivesItUpWhenToldTo) {
  ASSERT_OK_AND_ASSIGN(Listener listener, Listener::Listen({"127.0.0.1", 0}));
  JournalLine line({"127.0.0.1", listener.port()}, Secret(), Clock::Real(), seconds(20));
  const JournalLine::Done never = [](const StatusOr<std::string>&) { ADD_FAILURE(); };
  EXPECT_FALSE(line.TryAsk(LineTag::kCall, "before the welcome", never));
  ASSERT_OK_AND_ASSIGN(Socket journal, listener.Accept(Soon()));
  ASSERT_OK(ReceiveLineFrame(&journal, Soon()));
  SendLineAnswer(&journal, std::string());

  Asked read(&line, LineTag::kRead, "much");
  EXPECT_FALSE(line.TryAsk(LineTag::kCall, "meanwhile", never));
  EXPECT_EQ(ReceiveLineFrame(&journal, Soon())->body, "much");
  SendLineAnswer(&journal, std::string(kMaxLineBody + 1, 'x'));
  EXPECT_THAT(read.Answer(), HasCode(Code::kUnavailable));
  EXPECT_FALSE(line.TryAsk(LineTag::kCall, std::string(kMaxLineBody + 1, 'x'), never));
  Asked unheard(&line, LineTag::kCall, "unheard");
  line.Reconnect();
  EXPECT_THAT(unheard.Answer(), HasCode(Code::kUnavailable));
}

}  // namespace
}  // namespace tusk::journal
