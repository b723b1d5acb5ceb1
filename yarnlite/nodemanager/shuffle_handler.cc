#include "yarnlite/nodemanager/shuffle_handler.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/hex.h"
#include "common/base/log.h"
#include "common/base/text.h"
#include "common/base/vlong.h"
#include "common/security/digest.h"
#include "yarnlite/nodemanager/local_file_service.h"

namespace tusk::yarnlite {
namespace {

constexpr const char* kProtocolName = "mapreduce";
constexpr const char* kProtocolVersion = "1.0.0";
constexpr int64_t kPieceBytes = 256 << 10;
// An index has three numbers for each reducer, and ends with a checksum.
constexpr int64_t kIndexRecordBytes = 3 * sizeof(int64_t);

// One reducer's part of one map's output.
struct Partition {
  Fd file;
  int64_t offset = 0;
  int64_t raw_length = 0;  // before compression
  int64_t length = 0;
};

StatusOr<Fd> OpenInOneOf(const std::vector<std::string>& directories, const std::string& path) {
  for (const std::string& directory : directories) {
    if (const auto fd = OpenConfined(directory, path); fd.ok()) return Fd(*fd);
  }
  return NotFoundError("Could not find " + path + " in any of the configured local directories");
}

// Only the reducer's own record is read: checking the whole index for each of them would cost the
// square of their number. A partition ends with a checksum of its own, which the reducer checks.
StatusOr<Partition> OpenPartition(const std::vector<std::string>& directories,
                                  const std::string& map, int32_t reduce) {
  const std::string path = "output/" + map + "/file.out";
  ASSIGN_OR_RETURN(const Fd index, OpenInOneOf(directories, path + ".index"));
  char record[kIndexRecordBytes];
  if (::pread(index.get(), record, sizeof record, reduce * kIndexRecordBytes) !=
      kIndexRecordBytes) {
    return NotFoundError(fmt::format("{}.index has no record for reducer {}", path, reduce));
  }
  Partition partition{.offset = LoadBigEndian<int64_t>(record),
                      .raw_length = LoadBigEndian<int64_t>(record + 8),
                      .length = LoadBigEndian<int64_t>(record + 16)};
  ASSIGN_OR_RETURN(partition.file, OpenInOneOf(directories, path));
  struct stat info{};
  if (::fstat(partition.file.get(), &info) != 0) return ErrnoError("stat " + path, errno);
  if (std::min({partition.offset, partition.raw_length, partition.length}) < 0 ||
      partition.length > info.st_size - partition.offset) {
    return DataLossError(path + ".index is damaged: it names bytes that the output does not have");
  }
  return partition;
}

// The body of one answer, piece by piece.
class PartitionStream {
 public:
  PartitionStream(std::vector<std::string> directories, std::vector<std::string> maps,
                  int32_t reduce)
      : directories_(std::move(directories)), maps_(std::move(maps)), reduce_(reduce) {}

  Status CheckAllAreThere() const {
    for (const std::string& map : maps_) {
      RETURN_IF_ERROR(OpenPartition(directories_, map, reduce_).status());
    }
    return Status::Ok();
  }

  // Returns an empty piece at the end.
  StatusOr<std::string> Next() {
    if (rest_.length > 0) return ReadPiece();
    if (begun_ == maps_.size()) return std::string();
    return Begin(maps_[begun_++]);
  }

 private:
  // Returns Hadoop's ShuffleHeader.
  StatusOr<std::string> Begin(const std::string& map) {
    ASSIGN_OR_RETURN(rest_, OpenPartition(directories_, map, reduce_));
    std::string header;
    AppendVlong(&header, std::ssize(map));
    header += map;
    AppendVlong(&header, rest_.length);
    AppendVlong(&header, rest_.raw_length);
    AppendVlong(&header, reduce_);
    return header;
  }

  StatusOr<std::string> ReadPiece() {
    std::string piece(static_cast<size_t>(std::min(rest_.length, kPieceBytes)), '\0');
    const ssize_t count = ::pread(rest_.file.get(), piece.data(), piece.size(), rest_.offset);
    if (count < 0) return ErrnoError("read the output of " + maps_[begun_ - 1], errno);
    if (count == 0) return DataLossError("the output of " + maps_[begun_ - 1] + " has shrunk");
    piece.resize(static_cast<size_t>(count));
    rest_.offset += count;
    rest_.length -= count;
    return piece;
  }

  const std::vector<std::string> directories_;
  const std::vector<std::string> maps_;
  const int32_t reduce_;
  size_t begun_ = 0;
  Partition rest_;  // what is still to be sent of the last map that was begun
};

std::vector<std::string> MapsOf(const HttpRequest& request) {
  std::vector<std::string> maps;
  for (const auto& [name, list] : request.query) {
    if (name != "map") continue;
    for (size_t begin = 0; begin < list.size();) {
      const size_t end = std::min(list.find(',', begin), list.size());
      maps.push_back(list.substr(begin, end - begin));
      begin = end + 1;
    }
  }
  return maps;
}

std::optional<int32_t> ReducerOf(const HttpRequest& request) {
  return ParseNumberWithin<int32_t>(request.Query("reduce"), 0);
}

std::string Hash(std::string_view secret, std::string_view text) {
  return ToBase64(HmacSha1(secret, text));
}

}  // namespace

void ShuffleHandler::AddTo(HttpServer* server) {
  // Java reducers may stall in the middle of an answer. They shall not hold the other jobs' threads.
  server->RouteRelay("GET", kMapOutputPath, Access::kSigned,
                     [this](HttpRequest& request) { return Serve(request); });
}

void ShuffleHandler::Register(const ApplicationId& application, const std::string& secret,
                              const std::vector<std::string>& directories) {
  MutexLock lock(mu_);
  jobs_[application] = {secret, directories};
}

void ShuffleHandler::Unregister(const ApplicationId& application) {
  MutexLock lock(mu_);
  jobs_.erase(application);
}

std::optional<ShuffleHandler::Job> ShuffleHandler::Find(std::string_view job_id) {
  constexpr std::string_view kPrefix = "job_";
  if (!job_id.starts_with(kPrefix)) return std::nullopt;
  const auto id = ApplicationId::Parse("application_" + std::string(job_id.substr(kPrefix.size())));
  if (!id.ok()) return std::nullopt;
  MutexLock lock(mu_);
  const auto it = jobs_.find(*id);
  return it == jobs_.end() ? std::nullopt : std::optional(it->second);
}

HttpResponse ShuffleHandler::Serve(const HttpRequest& request) {
  if (request.headers.Get("name") != kProtocolName ||
      request.headers.Get("version") != kProtocolVersion) {
    return HttpResponse::Text(400, "Incompatible shuffle request version\n");
  }
  std::vector<std::string> maps = MapsOf(request);
  const std::optional<int32_t> reduce = ReducerOf(request);
  if (maps.empty() || !reduce || !request.HasQuery("job")) {
    return HttpResponse::Text(400, "Required param job, map and reduce\n");
  }
  const std::optional<Job> job = Find(request.Query("job"));
  if (!job) return HttpResponse::Text(401, "Could not find jobid\n");
  const std::string hash = Hash(job->secret, std::to_string(request.local.port()) + request.target);
  if (!EqualDigests(hash, request.headers.Get("UrlHash"))) {
    return HttpResponse::Text(401, "Verification of the hashReply failed\n");
  }
  const auto stream = std::make_shared<PartitionStream>(job->directories, std::move(maps), *reduce);
  if (const Status there = stream->CheckAllAreThere(); !there.ok()) {
    LOG_WARN("map output cannot be served job={} error={}", request.Query("job"), there);
    return HttpResponse::Text(500, there.message() + "\n");
  }
  auto response =
      HttpResponse::Stream([stream] { return stream->Next(); }, "application/octet-stream");
  response.headers.Add("name", kProtocolName);
  response.headers.Add("version", kProtocolVersion);
  response.headers.Add("ReplyHash", Hash(job->secret, hash));
  return response;
}

}  // namespace tusk::yarnlite
