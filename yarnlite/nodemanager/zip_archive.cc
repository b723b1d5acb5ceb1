#include "yarnlite/nodemanager/zip_archive.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdint>
#include <filesystem>
#include <string_view>
#include <utility>
#include <vector>

#include "yarnlite/nodemanager/launch_script.h"

namespace tusk::yarnlite {
namespace {

namespace fs = std::filesystem;

constexpr size_t kPieceBytes = 256 << 10;
constexpr size_t kEndBytes = 22;            // of the end record without its comment
constexpr size_t kLongestComment = 0xffff;  // behind the end record
constexpr size_t kMaxDirectoryBytes = size_t{256} << 20;
constexpr int kStored = 0;
constexpr int kDeflated = 8;
constexpr mode_t kPlainFile = 0644;

struct Entry {
  std::string name;
  int method = 0;
  bool encrypted = false;
  uint32_t crc = 0;
  uint64_t compressed = 0;
  uint64_t size = 0;
  uint64_t header = 0;  // where its own header stands
  mode_t mode = 0;      // 0: made on a system without

  bool is_directory() const { return name.ends_with('/'); }
  bool is_link() const { return S_ISLNK(mode); }
};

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

 private:
  int fd_;
};

// The `bytes` bytes at `at`, the lowest first.
uint64_t Number(std::string_view text, size_t at, size_t bytes) {
  uint64_t value = 0;
  for (size_t i = 0; i < bytes && at + i < text.size(); ++i) {
    value |= uint64_t{static_cast<unsigned char>(text[at + i])} << (8 * i);
  }
  return value;
}

Status Damaged(const std::string& what) {
  return DataLossError("the zip archive is damaged: " + what);
}

class Archive {
 public:
  Archive(int fd, uint64_t size) : file_(fd), size_(size) {}

  // Exactly `bytes` at `at`.
  StatusOr<std::string> Read(uint64_t at, size_t bytes) const {
    if (at > size_ || bytes > size_ - at) return Damaged("it ends too early");
    std::string text(bytes, '\0');
    for (size_t done = 0; done < bytes;) {
      const ssize_t n =
          ::pread(file_.get(), text.data() + done, bytes - done, static_cast<off_t>(at + done));
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return ErrnoError("read a zip archive", errno);
      if (n == 0) return Damaged("it ends too early");
      done += static_cast<size_t>(n);
    }
    return text;
  }

  StatusOr<std::vector<Entry>> Entries() const;

 private:
  const Descriptor file_;
  const uint64_t size_;
};

// Sizes that have no room in 32 bits stand in an extra field, in this order, as far as needed.
void TakeLargeNumbers(std::string_view extra, Entry* entry) {
  constexpr uint64_t kElsewhere = 0xffffffff;
  while (extra.size() >= 4) {
    const size_t bytes = std::min<size_t>(Number(extra, 2, 2), extra.size() - 4);
    if (Number(extra, 0, 2) == 1) {
      std::string_view numbers = extra.substr(4, bytes);
      for (uint64_t* number : {&entry->size, &entry->compressed, &entry->header}) {
        if (*number != kElsewhere || numbers.size() < 8) continue;
        *number = Number(numbers, 0, 8);
        numbers.remove_prefix(8);
      }
    }
    extra.remove_prefix(4 + bytes);
  }
}

StatusOr<std::vector<Entry>> Archive::Entries() const {
  const size_t tail_bytes = std::min<uint64_t>(size_, kEndBytes + kLongestComment);
  ASSIGN_OR_RETURN(const std::string tail, Read(size_ - tail_bytes, tail_bytes));
  const size_t end = tail.rfind(std::string_view("PK\5\6", 4));
  if (end == std::string::npos || tail.size() - end < kEndBytes) {
    return Damaged("it has no list of its files");
  }
  uint64_t count = Number(tail, end + 10, 2);
  uint64_t bytes = Number(tail, end + 12, 4);
  uint64_t at = Number(tail, end + 16, 4);
  uint64_t prefix = 0;  // A start script may stand before the archive, which does not count it.
  // Before it, in archives above 4 GB or 65,535 files, the place of a larger record.
  if (end >= 20 && tail.compare(end - 20, 4, "PK\6\7", 4) == 0) {
    ASSIGN_OR_RETURN(const std::string large, Read(Number(tail, end - 12, 8), 56));
    if (large.compare(0, 4, "PK\6\6", 4) != 0) return Damaged("its end record is not found");
    count = Number(large, 32, 8);
    bytes = Number(large, 40, 8);
    at = Number(large, 48, 8);
  } else if (const uint64_t list_end = size_ - tail_bytes + end; list_end > at + bytes) {
    prefix = list_end - at - bytes;
  }
  if (bytes > kMaxDirectoryBytes) return ResourceExhaustedError("a zip archive of too many files");
  ASSIGN_OR_RETURN(const std::string list, Read(prefix + at, bytes));
  std::vector<Entry> entries;
  std::string_view rest = list;
  for (uint64_t i = 0; i < count; ++i) {
    constexpr size_t kFixed = 46;
    if (rest.size() < kFixed || !rest.starts_with("PK\1\2")) return Damaged("its list is cut");
    const size_t name_bytes = Number(rest, 28, 2);
    const size_t extra_bytes = Number(rest, 30, 2);
    const size_t comment_bytes = Number(rest, 32, 2);
    if (rest.size() < kFixed + name_bytes + extra_bytes + comment_bytes) {
      return Damaged("its list is cut");
    }
    Entry entry;
    entry.encrypted = (Number(rest, 8, 2) & 1) != 0;
    entry.method = static_cast<int>(Number(rest, 10, 2));
    entry.crc = static_cast<uint32_t>(Number(rest, 16, 4));
    entry.compressed = Number(rest, 20, 4);
    entry.size = Number(rest, 24, 4);
    entry.header = Number(rest, 42, 4);
    constexpr uint64_t kUnix = 3;
    if (Number(rest, 5, 1) == kUnix) entry.mode = static_cast<mode_t>(Number(rest, 40, 2));
    entry.name = rest.substr(kFixed, name_bytes);
    TakeLargeNumbers(rest.substr(kFixed + name_bytes, extra_bytes), &entry);
    entry.header += prefix;
    entries.push_back(std::move(entry));
    rest.remove_prefix(kFixed + name_bytes + extra_bytes + comment_bytes);
  }
  return entries;
}

// Takes a file's bytes as they come out: to a descriptor, or to a string for a link's target.
class Output {
 public:
  explicit Output(int fd) : fd_(fd) {}
  explicit Output(std::string* text) : text_(text) {}

  Status Put(const char* data, size_t bytes) {
    crc_ = ::crc32(crc_, reinterpret_cast<const Bytef*>(data), static_cast<uInt>(bytes));
    size_ += bytes;
    if (text_ != nullptr) {
      text_->append(data, bytes);
      return Status::Ok();
    }
    for (size_t done = 0; done < bytes;) {
      const ssize_t n = ::write(fd_, data + done, bytes - done);
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return ErrnoError("write", errno);
      done += static_cast<size_t>(n);
    }
    return Status::Ok();
  }
  uint64_t size() const { return size_; }
  uint32_t crc() const { return static_cast<uint32_t>(crc_); }

 private:
  const int fd_ = -1;
  std::string* const text_ = nullptr;
  uint64_t size_ = 0;
  uLong crc_ = ::crc32(0, nullptr, 0);
};

class Inflater {
 public:
  Inflater() { ready_ = ::inflateInit2(&stream_, -MAX_WBITS) == Z_OK; }
  ~Inflater() { ::inflateEnd(&stream_); }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;

  // Stops at `limit` bytes of output: more than the archive says is a damaged one.
  Status Add(std::string& piece, uint64_t limit, Output* out) {
    if (!ready_) return ResourceExhaustedError("no memory to unpack a zip archive");
    stream_.next_in = reinterpret_cast<Bytef*>(piece.data());
    stream_.avail_in = static_cast<uInt>(piece.size());
    while (!ended_) {
      stream_.next_out = reinterpret_cast<Bytef*>(buffer_.data());
      stream_.avail_out = static_cast<uInt>(buffer_.size());
      const int code = ::inflate(&stream_, Z_NO_FLUSH);
      if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR) {
        return Damaged("what is compressed cannot be read");
      }
      ended_ = code == Z_STREAM_END;
      const size_t got = buffer_.size() - stream_.avail_out;
      if (out->size() + got > limit) return Damaged("a file is longer than it says");
      RETURN_IF_ERROR(out->Put(buffer_.data(), got));
      if (stream_.avail_in == 0 && stream_.avail_out > 0) break;
    }
    return Status::Ok();
  }

 private:
  z_stream stream_{};
  bool ready_ = false;
  bool ended_ = false;
  std::string buffer_ = std::string(kPieceBytes, '\0');
};

Status Extract(const Archive& archive, const Entry& entry, Output* out) {
  if (entry.encrypted) return UnimplementedError("an encrypted zip archive is not unpacked");
  if (entry.method != kStored && entry.method != kDeflated) {
    return UnimplementedError("a zip archive may be deflated, this one is compressed by method " +
                              std::to_string(entry.method));
  }
  if (entry.method == kStored && entry.compressed != entry.size) {
    return Damaged("a file that is stored has two sizes");
  }
  ASSIGN_OR_RETURN(const std::string header, archive.Read(entry.header, 30));
  if (!header.starts_with("PK\3\4")) return Damaged("a file's header is not found");
  uint64_t at = entry.header + 30 + Number(header, 26, 2) + Number(header, 28, 2);
  Inflater inflater;
  for (uint64_t left = entry.compressed; left > 0;) {
    const size_t bytes = std::min<uint64_t>(left, kPieceBytes);
    ASSIGN_OR_RETURN(std::string piece, archive.Read(at, bytes));
    RETURN_IF_ERROR(entry.method == kStored ? out->Put(piece.data(), piece.size())
                                            : inflater.Add(piece, entry.size, out));
    at += bytes;
    left -= bytes;
  }
  if (out->size() != entry.size || out->crc() != entry.crc) {
    return Damaged("a file's checksum is wrong");
  }
  return Status::Ok();
}

Status MakeDirs(const std::string& path) {
  std::error_code error;
  fs::create_directories(path, error);
  return error ? ErrnoError("create " + path, error.value()) : Status::Ok();
}

Status ExtractFile(const Archive& archive, const Entry& entry, const std::string& path) {
  const mode_t mode = entry.mode != 0 ? entry.mode & 0777 : kPlainFile;
  Descriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, mode | S_IWUSR));
  if (file.get() < 0) return ErrnoError("create " + path, errno);
  Output out(file.get());
  RETURN_IF_ERROR(Extract(archive, entry, &out));
  if (::fchmod(file.get(), mode | S_IRUSR) != 0) return ErrnoError("chmod " + path, errno);
  if (::close(file.Release()) != 0) return ErrnoError("write " + path, errno);
  return Status::Ok();
}

// A small archive may hold more than the disk, which all jobs of the node need.
Status CheckRoom(const std::vector<Entry>& entries, const std::string& directory) {
  std::error_code unknown;  // Then the room is the largest number.
  uint64_t room = fs::space(directory, unknown).available;
  for (const Entry& entry : entries) {
    if (entry.size > room)
      return ResourceExhaustedError("its files would not fit on the disk of " + directory);
    room -= entry.size;
  }
  return Status::Ok();
}

struct Link {
  std::string path;
  std::string target;
};

// A link is only noted.
Status ExtractEntry(const Archive& archive, const Entry& entry, const std::string& directory,
                    std::vector<Link>* links) {
  if (!IsConfinedPath(entry.name)) {
    return InvalidArgumentError("this file of the zip archive would lie outside of its folder");
  }
  const std::string path = directory + "/" + entry.name;
  if (entry.is_directory()) return MakeDirs(path);
  RETURN_IF_ERROR(MakeDirs(path.substr(0, path.rfind('/'))));
  if (!entry.is_link() || entry.size > PATH_MAX) return ExtractFile(archive, entry, path);
  Link link{path, ""};
  Output out(&link.target);
  RETURN_IF_ERROR(Extract(archive, entry, &out));
  links->push_back(std::move(link));
  return Status::Ok();
}

}  // namespace

Status Unzip(const std::string& archive_path, const std::string& directory,
             const std::function<bool(const std::string&)>& wanted) {
  Descriptor file(::open(archive_path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info{};
  if (file.get() < 0 || ::fstat(file.get(), &info) != 0) {
    return ErrnoError("open " + archive_path, errno);
  }
  const Archive archive(file.Release(), static_cast<uint64_t>(info.st_size));
  ASSIGN_OR_RETURN(const std::vector<Entry> entries, archive.Entries());
  RETURN_IF_ERROR(CheckRoom(entries, directory));
  std::vector<Link> links;
  for (const Entry& entry : entries) {
    if (wanted && !wanted(entry.name)) continue;
    const Status done = ExtractEntry(archive, entry, directory, &links);
    if (!done.ok()) return done.WithContext(entry.name);
  }
  for (const auto& [path, target] : links) {
    if (::symlink(target.c_str(), path.c_str()) != 0) return ErrnoError("link " + path, errno);
  }
  return Status::Ok();
}

}  // namespace tusk::yarnlite
