#include "yarnlite/nodemanager/shuffle_handler.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "common/base/bytes.h"
#include "common/base/hex.h"
#include "common/http/http_client.h"
#include "common/security/digest.h"
#include "common/testing/temp_dir.h"

namespace tusk::yarnlite {
namespace {

using namespace std::string_literals;  // NOLINT: expected bytes hold zeros

class ShuffleHandlerTest : public testing::Test {
 protected:
  void SetUp() override {
    Write("one/output/a/file.out", "0123456789");
    Write("one/output/a/file.out.index", Index({0, 0, 0, 4, 9, 6}));
    handler_.Register({17, 3}, "secret", {dir_.File("one"), dir_.File("two")});
    handler_.AddTo(&server_);
    ASSERT_TRUE(server_.Start().ok());
  }
  void Write(const std::string& name, const std::string& bytes) {
    std::filesystem::create_directories(std::filesystem::path(dir_.File(name)).parent_path());
    std::ofstream(dir_.File(name), std::ios::binary) << bytes;
  }
  static std::string Index(std::initializer_list<int64_t> numbers) {
    std::string bytes;
    for (const int64_t number : numbers) AppendBigEndian(&bytes, number);
    return bytes + "checksum";
  }
  HttpClientResponse Get(const std::string& query, const std::string& secret = "secret",
                         const std::string& version = "1.0.0") {
    HttpClientRequest request;
    request.server = {"127.0.0.1", server_.port()};
    request.target = "/mapOutput?job=job_17_0003&" + query;
    request.headers.Add("name", "mapreduce");
    request.headers.Add("version", version);
    request.headers.Add(
        "UrlHash", ToBase64(HmacSha1(secret, std::to_string(server_.port()) + request.target)));
    return HttpClient().Send(request).value();
  }

  TempDir dir_;
  ShuffleHandler handler_;
  HttpServer server_{{.threads = 1}};
};

TEST_F(ShuffleHandlerTest, SendsTheReducersPartOfEachMapFromWhicheverDiskHasIt) {
  const std::string large(0x50000, 'x');
  Write("two/output/b/file.out", "-" + large);
  Write("one/output/b/file.out.index", Index({0, 1, 1, 1, 7, 0x50000}));
  EXPECT_EQ(Get("reduce=1&map=b,a").body, "\1b\x8d\5\0\0\7\1"s + large + "\1a\6\t\1" + "456789");
  EXPECT_EQ(Get("reduce=0&map=a&map=b").body, "\1a\0\0\0\1b\1\1\0-"s);
}

TEST_F(ShuffleHandlerTest, OnlyTheJobsOwnTokenCountsAndOnlyWhileItRuns) {
  handler_.Register({17, 4}, "another", {dir_.File("other")});
  EXPECT_EQ(Get("reduce=1&map=a", "another").status, 401);
  handler_.Unregister({17, 3});
  EXPECT_EQ(Get("reduce=1&map=a").status, 401);
}

TEST_F(ShuffleHandlerTest, RefusesMalformedRequests) {
  EXPECT_EQ(Get("reduce=1&map=a", "secret", "2.0.0").status, 400);
  for (const char* query :
       {"map=a", "reduce=1", "reduce=-1&map=a", "reduce=1x&map=a", "reduce=4294967297&map=a"}) {
    EXPECT_EQ(Get(query).status, 400) << query;
  }
}

TEST_F(ShuffleHandlerTest, AMissingOrDamagedOutputFailsBeforeTheFirstByte) {
  for (const char* query : {"reduce=1&map=a,none", "reduce=2&map=a", "reduce=2147483647&map=a"}) {
    EXPECT_EQ(Get(query).status, 500) << query;
  }
  for (const auto& index :
       {Index({5, 6, 6}), Index({-1, 1, 1}), Index({INT64_MAX, 1, INT64_MAX})}) {
    Write("one/output/a/file.out.index", index);
    EXPECT_EQ(Get("reduce=0&map=a").status, 500);
  }
}

TEST_F(ShuffleHandlerTest, NothingOutsideTheApplicationsDirectoriesIsReached) {
  std::filesystem::rename(dir_.File("one/output/a"), dir_.File("outside"));
  std::filesystem::create_symlink(dir_.File("outside"), dir_.File("one/output/a"));
  EXPECT_EQ(Get("reduce=1&map=a").status, 500);
  EXPECT_EQ(Get("reduce=1&map=../../outside").status, 500);
}

}  // namespace
}  // namespace tusk::yarnlite
