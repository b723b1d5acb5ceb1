#include "mapreduce/engine/plan/cached_chunks.h"

#include <utility>

namespace tusk::mapreduce {

Status CachedChunks::Encode(const std::function<Status(std::string_view)>& append) const {
  for (const std::string& chunk : chunks) RETURN_IF_ERROR(append(chunk));
  return Status::Ok();
}

CacheWriter::CacheWriter(TaskContext* task, LineageId node, int partition, StorageLevel level)
    : task_(task),
      node_(node),
      partition_(partition),
      level_(level),
      share_(std::make_unique<MemoryShare>(&task->memory())) {}

StatusOr<bool> CacheWriter::Add(std::string chunk) {
  if (!whole_) return false;
  if (disk_ == nullptr && level_.memory && share_->Grow(std::ssize(chunk))) {
    chunks_.push_back(std::move(chunk));
    return true;
  }
  if (!level_.disk) {
    whole_ = false;
    return false;
  }
  RETURN_IF_ERROR(MoveToDisk());
  RETURN_IF_ERROR(Append(chunk));
  return true;
}

Status CacheWriter::MoveToDisk() {
  if (disk_ != nullptr) return Status::Ok();
  ASSIGN_OR_RETURN(disk_, task_->blocks().OpenDisk(node_, partition_));
  for (const std::string& chunk : std::exchange(chunks_, {})) RETURN_IF_ERROR(Append(chunk));
  share_->Clear();
  return Status::Ok();
}

Status CacheWriter::Append(std::string_view chunk) {
  task_->counters().Add(counter::kTuskGroup, counter::kCacheSpilledBytes, std::ssize(chunk));
  return disk_->Append(chunk);
}

StatusOr<std::optional<CachedHit>> CacheWriter::Finish() {
  if (!level_.memory) RETURN_IF_ERROR(MoveToDisk());  // An empty partition has no file yet.
  if (disk_ != nullptr) {
    RETURN_IF_ERROR(disk_->Commit());
    return task_->blocks().Find(node_, partition_);
  }
  const auto cached = std::make_shared<CachedChunks>();
  cached->chunks = std::move(chunks_);
  cached->bytes = share_->bytes();
  if (whole_) {
    task_->blocks().Put(node_, partition_, level_, cached, share_->Detach());
  } else {
    cached->share = std::move(share_);
  }
  return std::optional(CachedHit{cached, nullptr});
}

}  // namespace tusk::mapreduce
