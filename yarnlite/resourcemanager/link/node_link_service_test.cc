// The link over real gRPC on loopback, with NodeManagers played by the test.
#include "yarnlite/resourcemanager/link/node_link_service.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "common/concurrent/bounded_queue.h"
#include "common/concurrent/notification.h"
#include "common/concurrent/thread_pool.h"
#include "common/grpc/channel.h"
#include "common/testing/eventually.h"
#include "common/testing/status_matchers.h"
#include "common/testing/temp_dir.h"
#include "yarnlite/scheduler/fair_scheduler.h"
#include "yarnlite/wire/node_link_codec.h"

namespace tusk::yarnlite {
namespace {

using std::chrono::seconds;

// The NodeManager's end of a stream.
class TestNode {
 public:
  TestNode(int port, const ClusterSecret& secret, Executor* executor)
      : channel_({.target = "127.0.0.1:" + std::to_string(port), .caller = "nodemanager"}, secret,
                 Clock::Real(), executor) {
    StreamHandler handler;
    handler.message = [this](const GrpcStreamPtr&, const std::string& bytes) {
      if (const auto whole = pieces_.Add(bytes).value()) heard_.Push(DecodeToNode(*whole).value());
    };
    handler.closed = [this](const GrpcStreamPtr&, const Status&) { closed_.Notify(); };
    stream_ = channel_.OpenStream(kNodeLinkMethod, std::move(handler));
  }
  ~TestNode() {
    stream_->Cancel();
    closed_.Wait();
  }

  void Register(const std::string& host) {
    NodeRegistration registration;
    registration.id = {host, 8041};
    registration.capability = {4096, 4};
    registration.incarnation = 1;
    Say(registration);
  }
  void Say(const FromNode& words) {
    for (std::string& piece : ToPieces(Encode(words))) stream_->Send(std::move(piece));
  }
  ToNode Hear() { return *heard_.Pop(); }
  bool IsClosedWithin(Duration limit) { return closed_.WaitFor(limit); }

 private:
  GrpcChannel channel_;
  GrpcStreamPtr stream_;
  PieceJoiner pieces_;
  BoundedQueue<ToNode> heard_{100};
  Notification closed_;
};

class NodeLinkServiceTest : public testing::Test {
 protected:
  void SetUp() override {
    link_.Attach(&core_);
    GrpcServices services;
    link_.AddTo(&services);
    ASSERT_OK_AND_ASSIGN(server_, GrpcServer::Start({.host = "127.0.0.1"}, std::move(services),
                                                    secret_, Clock::Real(), &pool_));
  }
  void TearDown() override {
    Answer();
    server_->Stop(Duration(0));
    link_.Stop();
  }

  // The script knows 127.0.0.2 at once, and others when there is an answer.
  std::string Script() {
    const std::string path = dir_.File("racks");
    std::ofstream(path) << "#!/bin/sh\necho >$0.asked-$1\n"
                           "[ $1 = 127.0.0.2 ] || until [ -e $0.answer ]; do sleep 0.02; done\n"
                           "echo /rack-$1\n";
    ::chmod(path.c_str(), 0755);
    return path;
  }
  void Answer() { std::ofstream(dir_.File("racks.answer")) << ""; }
  std::string Nodes() const {
    std::string all;
    for (const NodeReport& node : core_.Nodes()) all += node.id.host + " " + node.rack + "\n";
    return all;
  }

  const ClusterSecret secret_ = ClusterSecret::FromBytes(std::string(32, 's')).value();
  TempDir dir_;
  ThreadPool pool_{"link_test", 1};
  ThreadPool look_ups_{"link_look_ups", 2};
  RackLookup racks_{{}, Script()};
  NodeLinkService link_{&racks_, &look_ups_};
  ResourceManager core_{
      {}, std::make_unique<FairScheduler>(SchedulerOptions{}), Clock::Real(), &link_};
  std::unique_ptr<GrpcServer> server_;
};

TEST_F(NodeLinkServiceTest, ANodeWhoseRackIsNotKnownYetHoldsUpNobodyElse) {
  TestNode slow(server_->port(), secret_, &pool_);
  slow.Register("127.0.0.1");
  TestNode other(server_->port(), secret_, &pool_);
  other.Register("127.0.0.2");
  EXPECT_TRUE(std::holds_alternative<NodeAccepted>(other.Hear()));
  EXPECT_EQ(Nodes(), "127.0.0.2 /rack-127.0.0.2\n");

  // What it says meanwhile is taken afterwards: the core asks it to end what nobody knows.
  NodeMessage started;
  started.started.push_back({.id = ContainerId::Parse("container_1_0001_01_000001").value(),
                             .state = ContainerState::kRunning});
  slow.Say(started);
  Answer();
  EXPECT_TRUE(std::holds_alternative<NodeAccepted>(slow.Hear()));
  EXPECT_EQ(Nodes(), "127.0.0.1 /rack-127.0.0.1\n127.0.0.2 /rack-127.0.0.2\n");
  const ToNode order = slow.Hear();
  ASSERT_TRUE(std::holds_alternative<NodeCommand>(order));
  EXPECT_EQ(std::get<NodeCommand>(order).kills.size(), 1u);
}

TEST_F(NodeLinkServiceTest, ANodeThatLeavesWhileItsRackIsLookedUpDoesNotComeToLife) {
  {
    TestNode slow(server_->port(), secret_, &pool_);
    slow.Register("127.0.0.1");
    EXPECT_TRUE(Eventually(
        seconds(20), [&] { return std::filesystem::exists(dir_.File("racks.asked-127.0.0.1")); }));
  }
  server_->Stop(Duration(0));  // It returns once the service has heard of the stream's end.
  Answer();
  EXPECT_TRUE(Eventually(seconds(20), [&] { return racks_.Find("127.0.0.1").has_value(); }));
  link_.Stop();
  EXPECT_EQ(core_.Metrics().node_managers, 0);
}

TEST_F(NodeLinkServiceTest, ANodeThatRegistersAsATermBeginsKeepsItsStreamUntilTheTermEnds) {
  TestNode node(server_->port(), secret_, &pool_);
  node.Register("127.0.0.2");
  EXPECT_TRUE(std::holds_alternative<NodeAccepted>(node.Hear()));
  link_.RoleChanged(/*active=*/true);
  EXPECT_FALSE(node.IsClosedWithin(std::chrono::milliseconds(100)));
  core_.EndTerm();
  link_.RoleChanged(/*active=*/false);
  EXPECT_TRUE(node.IsClosedWithin(seconds(20)));
}

TEST_F(NodeLinkServiceTest, AStandbyKeepsANodeWaitingUntilItBecomesActive) {
  core_.EndTerm();
  TestNode node(server_->port(), secret_, &pool_);
  node.Register("127.0.0.2");
  EXPECT_TRUE(Eventually(seconds(20), [&] { return racks_.Find("127.0.0.2").has_value(); }));
  EXPECT_FALSE(node.IsClosedWithin(std::chrono::milliseconds(100)));
  link_.RoleChanged(/*active=*/true);
  EXPECT_TRUE(node.IsClosedWithin(seconds(20)));
}

TEST_F(NodeLinkServiceTest, ANodeDoesNotWaitForAChangeOfRoleThatOvertookItsRegistration) {
  core_.EndTerm();
  TestNode slow(server_->port(), secret_, &pool_);
  slow.Register("127.0.0.1");
  EXPECT_TRUE(Eventually(
      seconds(20), [&] { return std::filesystem::exists(dir_.File("racks.asked-127.0.0.1")); }));
  link_.RoleChanged(/*active=*/true);
  Answer();
  EXPECT_TRUE(slow.IsClosedWithin(seconds(20)));
}

}  // namespace
}  // namespace tusk::yarnlite
