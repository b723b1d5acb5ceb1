#include "mapreduce/python/cached_batches.h"

namespace tusk::mapreduce::python {
namespace {

struct CachedBatches final : CachedPartition {
  int64_t memory_bytes() const override { return bytes; }
  Status Encode(const std::function<Status(std::string_view)>& append) const override {
    for (const std::string& batch : batches) RETURN_IF_ERROR(append(batch));
    return Status::Ok();
  }

  Fields batches;
  int64_t bytes = 0;
  std::unique_ptr<MemoryShare> share;  // Set where no store has taken over the reservation.
};

class CachedStream final : public Stream {
 public:
  explicit CachedStream(CachedHit hit) : hit_(std::move(hit)) {}

  StatusOr<Fields> Next() override {
    Fields piece;
    for (size_t bytes = 0; more_ && bytes < kPieceBytes;) {
      ASSIGN_OR_RETURN(std::optional<std::string> batch, NextBatch());
      more_ = batch.has_value();
      if (more_) bytes += piece.emplace_back(std::move(*batch)).size();
    }
    return piece;
  }

 private:
  StatusOr<std::optional<std::string>> NextBatch() {
    if (hit_.disk != nullptr) return hit_.disk->Next();
    const Fields& batches = static_cast<const CachedBatches&>(*hit_.memory).batches;
    return next_ < batches.size() ? std::optional(batches[next_++]) : std::nullopt;
  }

  CachedHit hit_;
  size_t next_ = 0;
  bool more_ = true;
};

}  // namespace

std::unique_ptr<Stream> FindCached(TaskContext& task, LineageId node, int partition) {
  std::optional<CachedHit> hit = task.blocks().Find(node, partition);
  return hit.has_value() ? std::make_unique<CachedStream>(std::move(*hit)) : nullptr;
}

CacheWriter::CacheWriter(TaskContext* task, const Inputs& inputs)
    : task_(task),
      node_(inputs.node()),
      partition_(inputs.partition()),
      level_(inputs.storage()),
      share_(std::make_unique<MemoryShare>(&task->memory())) {}

StatusOr<bool> CacheWriter::Add(std::string batch) {
  if (disk_ == nullptr && level_.memory && share_->Grow(std::ssize(batch))) {
    batches_.push_back(std::move(batch));
    return true;
  }
  if (!level_.disk) {
    whole_ = false;
    return false;
  }
  RETURN_IF_ERROR(MoveToDisk());
  RETURN_IF_ERROR(Append(batch));
  return true;
}

Status CacheWriter::MoveToDisk() {
  if (disk_ != nullptr) return Status::Ok();
  ASSIGN_OR_RETURN(disk_, task_->blocks().OpenDisk(node_, partition_));
  for (const std::string& batch : std::exchange(batches_, {})) RETURN_IF_ERROR(Append(batch));
  share_->Clear();
  return Status::Ok();
}

Status CacheWriter::Append(std::string_view batch) {
  task_->counters().Add(counter::kTuskGroup, counter::kCacheSpilledBytes, std::ssize(batch));
  return disk_->Append(batch);
}

StatusOr<std::unique_ptr<Stream>> CacheWriter::Finish() {
  if (!level_.memory) RETURN_IF_ERROR(MoveToDisk());  // An empty partition has no file yet.
  if (disk_ != nullptr) {
    RETURN_IF_ERROR(disk_->Commit());
    return FindCached(*task_, node_, partition_);
  }
  const auto cached = std::make_shared<CachedBatches>();
  cached->batches = std::move(batches_);
  cached->bytes = share_->bytes();
  if (whole_) {
    task_->blocks().Put(node_, partition_, level_, cached, share_->Detach());
  } else {
    cached->share = std::move(share_);
  }
  return std::unique_ptr<Stream>(std::make_unique<CachedStream>(CachedHit{cached, nullptr}));
}

}  // namespace tusk::mapreduce::python
