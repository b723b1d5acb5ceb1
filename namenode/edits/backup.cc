#include "namenode/edits/backup.h"

#include <memory>
#include <utility>

#include "common/io/epoch_file.h"
#include "common/io/frame_file.h"
#include "namenode/edits/restored_logins.h"
#include "namenode/edits/storage_dir.h"
#include "proto/tusk/image.pb.h"

namespace tusk::namenode {
namespace {

namespace image = proto::image;

constexpr size_t kPartBytes = 1 << 20;

// ---- writing -----------------------------------------------------------------------------------

class BackupWriter {
 public:
  BackupWriter(std::unique_ptr<FrameWriter> file, const std::function<Status()>& check_room)
      : file_(std::move(file)), check_room_(check_room) {}

  Status Begin(const BackupHead& head) {
    image::BackupHead* const out = part_.mutable_head();
    out->set_version(FormatVersion(head.info));
    out->set_tag(EncodeImageTag(head.tag));
    out->set_epoch(head.epoch);
    out->set_time_ms(head.time_ms);
    return Flush();
  }
  Status Add(ImageRecord type, std::string_view key, std::string_view value) {
    image::BackupEntry* const entry = part_.add_entries();
    entry->set_type(static_cast<uint32_t>(type));
    entry->set_key(std::string(key));
    entry->set_value(std::string(value));
    ++entries_;
    bytes_ += key.size() + value.size();
    return bytes_ < kPartBytes ? Status::Ok() : Flush();
  }
  Status End() {
    part_.set_end(entries_);
    RETURN_IF_ERROR(Flush());
    return file_->Close();
  }

 private:
  Status Flush() {
    RETURN_IF_ERROR(check_room_());
    const std::string payload = part_.SerializeAsString();
    std::string frame;
    AppendFrame({.number = ++number_, .payload = payload}, &frame);
    part_.Clear();
    bytes_ = 0;
    return file_->Append(frame);
  }

  const std::unique_ptr<FrameWriter> file_;
  const std::function<Status()>& check_room_;
  image::BackupPart part_;
  size_t bytes_ = 0;
  uint64_t number_ = 0;
  int64_t entries_ = 0;
};

// ---- reading -----------------------------------------------------------------------------------

Status NoBackup(const std::string& path) {
  return DataLossError(path +
                       " is not a namespace backup: those are made by `hdfs dfsadmin "
                       "-fetchImage`, with a NameNode of Tusk");
}

Status NotWhole(const std::string& path, int64_t entries) {
  return DataLossError(path + " is damaged or incomplete: it can be read up to entry " +
                       std::to_string(entries) + ", and its end is missing; take another backup");
}

// False behind the last readable part.
StatusOr<bool> NextPart(FrameReader* file, image::BackupPart* part) {
  Frame frame;
  ASSIGN_OR_RETURN(const bool more, file->Next(&frame));
  return more && part->ParseFromArray(frame.payload.data(), static_cast<int>(frame.payload.size()));
}

StatusOr<BackupHead> ReadHead(FrameReader* file, const std::string& path) {
  image::BackupPart part;
  const StatusOr<bool> read = NextPart(file, &part);
  if (read.status().code() == Code::kDataLoss) return NoBackup(path);
  RETURN_IF_ERROR(read.status());
  if (!*read || !part.has_head()) return NoBackup(path);
  BackupHead head{.epoch = part.head().epoch(), .time_ms = part.head().time_ms()};
  ASSIGN_OR_RETURN(head.info, ParseVersion(part.head().version(), path));
  if (head.info.layout_version > kLayoutVersion) {
    return FailedPreconditionError(
        path + " has layout version " + std::to_string(head.info.layout_version) +
        ", made by a later Tusk; this one knows up to " + std::to_string(kLayoutVersion));
  }
  ASSIGN_OR_RETURN(head.tag, ParseImageTag(part.head().tag()));
  return head;
}

Status VisitEntries(FrameReader* file, const std::string& path, const ImageTag& tag,
                    const Image::Visit& visit) {
  int64_t entries = 0, inodes = 0;
  for (image::BackupPart part; !part.has_end();) {
    const StatusOr<bool> read = NextPart(file, &part);
    if (read.status().code() == Code::kDataLoss) return NotWhole(path, entries);
    RETURN_IF_ERROR(read.status());
    if (!*read) return NotWhole(path, entries);
    for (const image::BackupEntry& entry : part.entries()) {
      const auto type = static_cast<ImageRecord>(entry.type());
      if (entry.value().empty()) return NotWhole(path, entries);
      RETURN_IF_ERROR(visit(type, entry.key(), entry.value()));
      ++entries;
      if (type == ImageRecord::kInode) ++inodes;
    }
    if (part.has_end() && part.end() != entries) return NotWhole(path, entries);
  }
  return inodes == tag.inodes ? Status::Ok() : NotWhole(path, entries);
}

// A name directory's content, but for VERSION and the place where it is to be.
Status MakeContent(Env* env, FrameReader* file, const std::string& path, const BackupHead& head,
                   const std::string& dir) {
  RETURN_IF_ERROR(env->MakeDirs(JoinPath(dir, "edits")));
  RETURN_IF_ERROR(env->MakeDirs(JoinPath(dir, "image")));
  const LevelDbOptions options{.env = env == Env::Posix() ? nullptr : env};
  ASSIGN_OR_RETURN(const auto to, Image::Open(JoinPath(dir, "image"), options));
  const auto nothing = [](ImageRecord, std::string_view, std::string_view) { return Status::Ok(); };
  RETURN_IF_ERROR(to->Load(nothing).status());
  RETURN_IF_ERROR(to->Begin());
  RETURN_IF_ERROR(VisitEntries(file, path, head.tag, std::bind_front(&Image::Put, to.get())));
  ImageTag tag = head.tag;
  RETURN_IF_ERROR(to->Commit(&tag));
  RETURN_IF_ERROR(WriteLastRestoredToken(env, dir, tag.last_token_sequence));
  return WriteEpochFile(env, JoinPath(dir, "edits/epoch"), head.epoch);
}

}  // namespace

Status WriteBackup(Image* image, BackupHead* head, Env* env, const std::string& path,
                   const std::function<Status()>& check_room) {
  ASSIGN_OR_RETURN(head->tag, image->ReadTag());
  if (env->Exists(path)) RETURN_IF_ERROR(env->Remove(path));
  ASSIGN_OR_RETURN(auto file, FrameWriter::Create(env, path));
  BackupWriter writer(std::move(file), check_room);
  RETURN_IF_ERROR(writer.Begin(*head));
  RETURN_IF_ERROR(image->Read([&](ImageRecord type, std::string_view key, std::string_view value) {
    return writer.Add(type, key, value);
  }));
  return writer.End();
}

StatusOr<BackupHead> ReadBackup(Env* env, const std::string& path, const Image::Visit& visit) {
  ASSIGN_OR_RETURN(const auto file, FrameReader::Open(env, path));
  ASSIGN_OR_RETURN(const BackupHead head, ReadHead(file.get(), path));
  RETURN_IF_ERROR(VisitEntries(file.get(), path, head.tag, visit));
  return head;
}

StatusOr<BackupHead> RestoreBackup(Env* env, const std::string& path, const std::string& name_dir) {
  ASSIGN_OR_RETURN(const auto file, FrameReader::Open(env, path));
  ASSIGN_OR_RETURN(const BackupHead head, ReadHead(file.get(), path));
  RETURN_IF_ERROR(env->MakeDirs(name_dir));
  ASSIGN_OR_RETURN(const std::unique_ptr<FileLock> lock, StorageDir::Lock(env, name_dir));
  const std::string current = JoinPath(name_dir, "current");
  if (env->Exists(current)) {
    return FailedPreconditionError(name_dir +
                                   " is not empty: the backup is restored only where no namespace "
                                   "is; move " +
                                   current + " away to put the backup in its place");
  }
  const std::string made = JoinPath(name_dir, "restored.unfinished");
  RETURN_IF_ERROR(env->RemoveTree(made));
  const auto make = [&]() -> Status {
    RETURN_IF_ERROR(MakeContent(env, file.get(), path, head, made));
    RETURN_IF_ERROR(env->WriteFileAtomically(JoinPath(made, "VERSION"), FormatVersion(head.info)));
    RETURN_IF_ERROR(env->Rename(made, current));
    return env->SyncDir(name_dir);
  };
  const Status status = make();
  if (!status.ok()) {
    IgnoreError(env->RemoveTree(made), "the next try removes it");
    return status;
  }
  return head;
}

}  // namespace tusk::namenode
