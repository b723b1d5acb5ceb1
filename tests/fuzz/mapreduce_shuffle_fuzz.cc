// Queries of Java reducers, and the index files that their jobs wrote: only a request with the right
// hash is served, an answer is whole partitions, and no byte of another job comes out.
#include <filesystem>
#include <fstream>

#include "common/base/check.h"
#include "common/base/hex.h"
#include "common/base/vlong.h"
#include "common/security/digest.h"
#include "common/testing/temp_dir.h"
#include "tests/fuzz/fuzz_target.h"
#include "yarnlite/nodemanager/shuffle_handler.h"

namespace tusk::fuzz {
namespace {

enum Kind : uint8_t {
  kIndex,     // the index of the map `a` from now on
  kSigned,    // a query with the hash of the job's token
  kStranger,  // a query with the hash of another token
  kKinds,
};

constexpr std::string_view kOutput = "0123456789";

std::string GoodIndex() {
  std::string index;
  for (const int64_t number : {0, 4, 4, 4, 300, 6, 0}) AppendBigEndian(&index, number);
  return index;
}

struct Node {
  Node() {
    std::filesystem::create_directories(dir.File("app/output/a"));
    std::ofstream(dir.File("app/output/a/file.out")) << kOutput;
    std::ofstream(dir.File("file.out")) << "what another job wrote";
    std::ofstream(dir.File("file.out.index")) << GoodIndex();
    std::filesystem::create_symlink(dir.path(), dir.File("app/output/link"));
    handler.Register({17, 3}, "secret", {dir.File("none"), dir.File("app")});
  }
  void SetIndex(const std::string& bytes) {
    std::ofstream(dir.File("app/output/a/file.out.index")) << bytes;
  }

  TempDir dir;
  yarnlite::ShuffleHandler handler;
};

HttpRequest Request(const std::string& query, std::string_view secret) {
  HttpRequest request;
  request.local = SocketAddress::Parse("127.0.0.1", 13562).value();
  request.target = "/mapOutput?" + query;
  request.query = ParseQuery(query);
  request.headers.Add("name", "mapreduce");
  request.headers.Add("version", "1.0.0");
  request.headers.Add("UrlHash", ToBase64(HmacSha1(secret, "13562" + request.target)));
  return request;
}

void CheckBody(const HttpGenerator& next) {
  std::string body;
  for (std::string piece; !(piece = next().value()).empty();) body += piece;
  for (ByteReader in(body); !in.AtEnd();) {
    int64_t length = 0, raw_length = 0, reduce = 0;
    std::string_view map, partition;
    CHECK(ReadVlong(&in, &length) && in.ReadBytes(static_cast<size_t>(length), &map));
    CHECK(ReadVlong(&in, &length) && ReadVlong(&in, &raw_length) && ReadVlong(&in, &reduce));
    CHECK(in.ReadBytes(static_cast<size_t>(length), &partition));
    CHECK(kOutput.find(partition) != std::string_view::npos);
  }
}

}  // namespace

void RunTarget(const Input& input) {
  static Node node;
  node.SetIndex(GoodIndex());
  for (const Piece& piece : input) {
    const int kind = piece.tag % kKinds;
    if (kind == kIndex) {
      node.SetIndex(piece.bytes);
      continue;
    }
    const HttpResponse response =
        node.handler.Serve(Request(piece.bytes, kind == kSigned ? "secret" : "another"));
    CHECK(kind == kSigned || response.status == 400 || response.status == 401);
    if (response.status == 200) CheckBody(response.generator);
  }
}

std::vector<Input> Seeds() {
  const std::string job = "job=job_17_0003&";
  return {
      {{kIndex, GoodIndex()}, {kSigned, job + "reduce=1&map=a,a&map=a&keepAlive=true"}},
      {{kSigned, job + "reduce=0&map=link"}, {kSigned, job + "reduce=0&map=../%2e%2e"}},
      {{kStranger, job + "reduce=0&map=a"}, {kSigned, job + "reduce=2147483647&map=a"}},
  };
}

}  // namespace tusk::fuzz
