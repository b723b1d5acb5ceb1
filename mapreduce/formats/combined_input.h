// Many small files for one mapper (Hadoop's CombineFileInputFormat).
//
//   using Input = tusk::CombinedInput<tusk::TextInput>;
//
// A mapper gets up to mapreduce.input.fileinputformat.split.maxsize bytes, or a block's worth where
// that is not set, in up to 1000 files. Files that lie on one worker go together.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/macros.h"
#include "common/base/status.h"
#include "mapreduce/formats/file_input.h"

namespace tusk {
namespace mapreduce {

// A combined split is its parts' descriptions, each with its length before it.
TUSK_EXPORT StatusOr<std::vector<PartitionInput>> CombineSplits(
    FileSystem& fs, const JobOptions& options, const std::vector<PartitionInput>& splits);
// Each part has counted itself as a task with input; this makes them one.
TUSK_EXPORT void CountAsOneTask(Counters& counters);

}  // namespace mapreduce

template <class Input>
struct CombinedInput {
  using Key = typename Input::Key;
  using Value = typename Input::Value;

  static StatusOr<std::vector<mapreduce::PartitionInput>> Splits(
      FileSystem& fs, const mapreduce::JobOptions& options, const std::vector<std::string>& paths) {
    ASSIGN_OR_RETURN(const auto splits, Input::Splits(fs, options, paths));
    return mapreduce::CombineSplits(fs, options, splits);
  }

  class Reader {
   public:
    // All three outlive the reader.
    Status Open(mapreduce::TaskContext& task, const mapreduce::JobOptions& options,
                std::string_view split) {
      task_ = &task;
      options_ = &options;
      tusk::Reader in(split);
      for (std::string_view part; in.String(&part);) parts_.push_back(part);
      return OpenPart();
    }
    StatusOr<bool> Next(Key* key, Value* value) {
      while (true) {
        ASSIGN_OR_RETURN(const bool more, part_->Next(key, value));
        if (more || at_ + 1 == parts_.size()) return more;
        part_->Close(*task_);
        ++at_;
        task_->SetProgress(static_cast<double>(at_) / static_cast<double>(parts_.size()));
        RETURN_IF_ERROR(OpenPart());
      }
    }
    const std::string& path() const { return path_; }
    double progress() const {
      return (static_cast<double>(at_) + part_->progress()) / static_cast<double>(parts_.size());
    }
    void Close(mapreduce::TaskContext& task) {
      part_->Close(task);
      mapreduce::CountAsOneTask(task.counters());
    }

   private:
    Status OpenPart() {
      RETURN_IF_ERROR(task_->Check());
      RETURN_IF_ERROR(part_.emplace().Open(*task_, *options_, parts_.at(at_)));
      if constexpr (requires { path_ = part_->path(); }) path_ = part_->path();
      return Status::Ok();
    }

    mapreduce::TaskContext* task_ = nullptr;
    const mapreduce::JobOptions* options_ = nullptr;
    std::vector<std::string_view> parts_;
    size_t at_ = 0;
    std::optional<typename Input::Reader> part_;
    std::string path_;
  };
};

}  // namespace tusk
