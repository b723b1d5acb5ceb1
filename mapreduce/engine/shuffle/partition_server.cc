#include "mapreduce/engine/shuffle/partition_server.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <ctime>

#include "common/http/file_requests.h"
#include "common/io/process_disk.h"
#include "mapreduce/engine/shuffle/spill_file.h"

namespace tusk::mapreduce {

PartitionServer::PartitionServer(Options options, const MapOutputStore* store)
    : options_(std::move(options)), store_(store) {
  HttpServerOptions http;
  http.bind = HostPort{options_.host, options_.port};
  http.threads = 4;
  http_ = std::make_unique<HttpServer>(http);
  for (const char* const method : {"GET", "POST"}) {
    http_->Route(method, std::string(kPathPrefix) + "{path*}", Access::kSigned,
                 [this](HttpRequest& request) { return Serve(request); });
  }
}

PartitionServer::~PartitionServer() {
  Stop();
}

Status PartitionServer::Start() {
  return http_->Start();
}
void PartitionServer::Stop() {
  http_->Stop();
}

Status PartitionServer::AppendRange(const std::string& path, ByteRange range,
                                    std::string* out) const {
  ASSIGN_OR_RETURN(const MapOutputStore::Stored stored, store_->Find(path));
  if (stored.bytes == nullptr)
    return AppendSegmentInFile(stored.file, range.offset, range.length, out);
  if (range.offset + range.length > stored.length) {
    return OutOfRangeError(path + " ends before the range that is asked for");
  }
  out->append(*stored.bytes, static_cast<size_t>(range.offset), static_cast<size_t>(range.length));
  return Status::Ok();
}

HttpResponse PartitionServer::Serve(const HttpRequest& request) const {
  const std::string host_port = options_.host + ":" + std::to_string(port());
  if (const Status s = CheckFileRequest(request, host_port, options_.secret, std::time(nullptr));
      !s.ok()) {
    return HttpResponse::Error(s);
  }
  if (request.method == "POST") {
    return AnswerRangeList(request.body, std::bind_front(&PartitionServer::AppendRange, this));
  }
  const auto stored = store_->Find(request.path);
  if (!stored.ok()) return HttpResponse::Error(stored.status());
  const auto range = ParseRange(request.headers.Get("Range"), stored->length);
  if (!range.ok()) return HttpResponse::Error(range.status());
  HttpResponse response;
  response.status = range->has_value() ? 206 : 200;
  response.content_type = "application/octet-stream";
  const ByteRange bytes = range->value_or(ByteRange{0, stored->length});
  if (stored->bytes != nullptr) {
    response.files.push_back(
        {-1, bytes.offset, bytes.length, stored->bytes, stored->bytes->data()});
    return response;
  }
  const int fd = ::open(stored->file.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return HttpResponse::Error(ErrnoError("open " + stored->file, errno));
  std::shared_ptr<void> owner(nullptr, [fd](void*) { ::close(fd); });
  response.generator = ProcessDisk::Pieces(fd, bytes.offset, bytes.length, owner);
  if (response.generator != nullptr) return response;
  response.files.push_back({fd, bytes.offset, bytes.length, std::move(owner)});
  return response;
}

}  // namespace tusk::mapreduce
