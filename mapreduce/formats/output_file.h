// One task attempt's output file: created below TaskContext::OutputDirectory, written in large
// pieces, compressed where the job says so (mapreduce.output.fileoutputformat.compress, .codec).
//
// Threads: not thread-safe. Without Close the destructor abandons the file.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "client/file_system.h"
#include "common/base/macros.h"
#include "common/base/status.h"
#include "common/io/codec.h"
#include "mapreduce/api/job_options.h"
#include "mapreduce/engine/plan/task_context.h"

namespace tusk::mapreduce {

namespace output_option {
inline constexpr const char* kCompress = "mapreduce.output.fileoutputformat.compress";
inline constexpr const char* kCodec = "mapreduce.output.fileoutputformat.compress.codec";
}  // namespace output_option

// How the job's output is compressed; kInvalidArgument for a codec that is not there. Without one
// it is Hadoop's default, deflate. `compress` and `codec` as the settings have them.
TUSK_EXPORT StatusOr<CompressionFormat> OutputCompression(
    const std::optional<std::string>& compress, const std::optional<std::string>& codec);

// How a job's output files are created: with the job's own dfs.replication and dfs.blocksize, if it has them.
StatusOr<CreateOptions> OutputCreateOptions(const JobOptions& options);

class TUSK_EXPORT OutputFile {
 public:
  // A compressed file's name gets the codec's extension.
  Status Open(TaskContext& task, const std::string& name, const JobOptions& options = {});

  // Append to it, then call Flushed(): it is written out when it is large enough.
  std::string* buffer() { return &buffer_; }
  Status Flushed() { return buffer_.size() < kWriteBytes ? Status::Ok() : Flush(); }

  Status Close();
  // As they lie in the file.
  int64_t bytes() const { return bytes_; }

 private:
  static constexpr size_t kWriteBytes = 256 << 10;
  Status Flush();
  Status Write(std::string_view bytes);

  std::unique_ptr<FileWriter> file_;
  std::unique_ptr<Compressor> compressor_;  // null: none
  std::string buffer_;
  std::string packed_;
  int64_t bytes_ = 0;
};

}  // namespace tusk::mapreduce
