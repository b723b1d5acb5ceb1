#include "mapreduce/python/cached_batches.h"

namespace tusk::mapreduce::python {
namespace {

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
    const Fields& batches = static_cast<const CachedChunks&>(*hit_.memory).chunks;
    return next_ < batches.size() ? std::optional(batches[next_++]) : std::nullopt;
  }

  CachedHit hit_;
  size_t next_ = 0;
  bool more_ = true;
};

}  // namespace

std::unique_ptr<Stream> BatchesOf(std::optional<CachedHit> hit) {
  return hit.has_value() ? std::make_unique<CachedStream>(std::move(*hit)) : nullptr;
}

}  // namespace tusk::mapreduce::python
