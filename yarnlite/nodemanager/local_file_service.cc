#include "yarnlite/nodemanager/local_file_service.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "common/http/file_requests.h"
#include "common/io/process_disk.h"
#include "yarnlite/nodemanager/launch_script.h"

namespace tusk::yarnlite {
namespace {

class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int get() const { return fd_; }
  int Release() { return std::exchange(fd_, -1); }
  void Reset(int fd) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = fd;
  }

 private:
  int fd_;
};

StatusOr<int> OpenBelowAny(const std::vector<std::string>& directories, const std::string& path) {
  StatusOr<int> file = NotFoundError("no such file");
  for (const std::string& directory : directories) {
    file = OpenConfined(directory, path);
    if (file.ok() || file.status().code() != Code::kNotFound) break;
  }
  return file;
}

}  // namespace

StatusOr<int> OpenConfined(const std::string& directory, const std::string& path) {
  if (!IsConfinedPath(path)) {
    return PermissionDeniedError("not a path within the application's directory: " + path);
  }
  Descriptor at(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (at.get() < 0) return NotFoundError("no such file: " + path);
  size_t begin = 0;
  for (;;) {
    const size_t slash = path.find('/', begin);
    const bool last = slash == std::string::npos;
    const std::string name = path.substr(begin, last ? slash : slash - begin);
    const int flags = last ? O_RDONLY | O_NONBLOCK : O_PATH | O_DIRECTORY;
    const int next = ::openat(at.get(), name.c_str(), flags | O_NOFOLLOW | O_CLOEXEC);
    if (next < 0) return NotFoundError("no such file: " + path);
    at.Reset(next);
    if (last) break;
    begin = slash + 1;
  }
  struct stat info{};
  if (::fstat(at.get(), &info) != 0 || !S_ISREG(info.st_mode)) {
    return NotFoundError("not a regular file: " + path);
  }
  return at.Release();
}

void LocalFileService::AddTo(HttpServer* server) {
  for (const char* const method : {"GET", "POST"}) {
    server->Route(method, "/files/{application}/{path*}", Access::kSigned,
                  [this](HttpRequest& request) { return Serve(request); });
  }
}

void LocalFileService::Register(const ApplicationId& application, const std::string& secret,
                                const std::vector<std::string>& directories) {
  MutexLock lock(mu_);
  applications_[application] = {secret, directories};
}

void LocalFileService::Unregister(const ApplicationId& application) {
  MutexLock lock(mu_);
  applications_.erase(application);
}

HttpResponse LocalFileService::ServeList(std::string_view list, const ApplicationId& id,
                                         const Application& application) {
  const std::string prefix = "/files/" + id.ToString() + "/";
  return AnswerRangeList(list, [&](const std::string& path, ByteRange range, std::string* out) {
    if (!path.starts_with(prefix)) return PermissionDeniedError(path + " is not below " + prefix);
    const StatusOr<int> opened = OpenBelowAny(application.directories, path.substr(prefix.size()));
    if (!opened.ok()) return opened.status();
    const Descriptor file(*opened);
    served_bytes_.Increment(range.length);
    return ProcessDisk::AppendRange(file.get(), range.offset, range.length, out);
  });
}

HttpResponse LocalFileService::Serve(const HttpRequest& request) {
  const auto parameter = [&](const char* name) {
    const auto it = request.parameters.find(name);
    return it == request.parameters.end() ? std::string() : it->second;
  };
  const auto id = ApplicationId::Parse(parameter("application"));
  if (!id.ok()) return HttpResponse::Error(id.status());
  Application application;
  {
    MutexLock lock(mu_);
    const auto it = applications_.find(*id);
    if (it == applications_.end()) {
      return HttpResponse::Error(NotFoundError(id->ToString() + " has no files here"));
    }
    application = it->second;
  }
  const int64_t now_seconds = clock_->WallMillis() / 1000;
  Status checked =
      CheckFileRequest(request, request.local.ToString(), application.secret, now_seconds);
  if (!checked.ok() && !host_.empty()) {
    const std::string announced = HostPort{host_, request.local.port()}.ToString();
    checked = CheckFileRequest(request, announced, application.secret, now_seconds);
  }
  if (!checked.ok()) return HttpResponse::Error(checked);
  if (request.method == "POST") return ServeList(request.body, *id, application);
  const StatusOr<int> file = OpenBelowAny(application.directories, parameter("path"));
  if (!file.ok()) return HttpResponse::Error(file.status());
  const int fd = *file;
  std::shared_ptr<void> owner(nullptr, [fd](void*) { ::close(fd); });
  struct stat info{};
  if (::fstat(fd, &info) != 0) return HttpResponse::Error(ErrnoError("stat", errno));
  const auto range = ParseRange(request.headers.Get("Range"), info.st_size);
  if (!range.ok()) return HttpResponse::Error(range.status());
  const ByteRange bytes = range->value_or(ByteRange{0, info.st_size});
  served_bytes_.Increment(bytes.length);
  HttpResponse response;
  response.status = range->has_value() ? 206 : 200;
  response.content_type = "application/octet-stream";
  if (range->has_value()) {
    response.headers.Add("Content-Range", "bytes " + std::to_string(bytes.offset) + "-" +
                                              std::to_string(bytes.offset + bytes.length - 1) +
                                              "/" + std::to_string(info.st_size));
  }
  response.generator = ProcessDisk::Pieces(fd, bytes.offset, bytes.length, owner);
  if (response.generator != nullptr) return response;
  response.files.push_back({fd, bytes.offset, bytes.length, std::move(owner)});
  return response;
}

}  // namespace tusk::yarnlite
