#include "mapreduce/formats/output_file.h"

#include "common/config/block_keys.h"
#include "common/config/configuration.h"
#include "mapreduce/formats/file_input.h"
#include "mapreduce/formats/file_systems.h"

namespace tusk::mapreduce {

StatusOr<CompressionFormat> OutputCompression(const std::optional<std::string>& compress,
                                              const std::optional<std::string>& codec) {
  if (!IsTrue(compress)) return CompressionFormat::kNone;
  auto format = ParseFormat(codec.value_or("deflate"));
  if (!format.ok()) return format.status().WithContext(output_option::kCodec);
  return format;
}

StatusOr<CreateOptions> OutputCreateOptions(const JobOptions& options) {
  // The directory is there, unless the job was given up: then it must not come back.
  CreateOptions create{.create_parent = false};
  Configuration conf;
  if (const auto replication = options.Get(keys::kReplication.name)) {
    conf.Set(keys::kReplication.name, *replication);
    ASSIGN_OR_RETURN(const int64_t replicas, conf.Get(keys::kReplication));
    create.replication = static_cast<int32_t>(replicas);
  }
  if (const auto block_size = options.Get(keys::kBlockSize.name)) {
    conf.Set(keys::kBlockSize.name, *block_size);
    ASSIGN_OR_RETURN(create.block_size, conf.Get(keys::kBlockSize));
  }
  return create;
}

Status OutputFile::Open(TaskContext& task, const std::string& name, const JobOptions& options) {
  ASSIGN_OR_RETURN(const CompressionFormat format,
                   OutputCompression(JobSetting(task, options, output_option::kCompress),
                                     JobSetting(task, options, output_option::kCodec)));
  if (format != CompressionFormat::kNone) {
    ASSIGN_OR_RETURN(compressor_, NewCompressor(format));
  }
  ASSIGN_OR_RETURN(const std::string directory, task.OutputDirectory());
  ASSIGN_OR_RETURN(FileSystem* const fs, FileSystemOf(task.file_system(), directory));
  ASSIGN_OR_RETURN(const CreateOptions create, OutputCreateOptions(options));
  const std::string path = directory + "/" + name + std::string(FormatExtension(format));
  ASSIGN_OR_RETURN(file_, fs->Create(path, create));
  return Status::Ok();
}

Status OutputFile::Write(std::string_view bytes) {
  bytes_ += static_cast<int64_t>(bytes.size());
  return file_->Write(bytes);
}

Status OutputFile::Flush() {
  if (compressor_ == nullptr) {
    RETURN_IF_ERROR(Write(buffer_));
  } else {
    packed_.clear();
    RETURN_IF_ERROR(compressor_->Feed(buffer_, &packed_));
    RETURN_IF_ERROR(Write(packed_));
  }
  buffer_.clear();
  return Status::Ok();
}

Status OutputFile::Close() {
  RETURN_IF_ERROR(Flush());
  if (compressor_ != nullptr) {
    packed_.clear();
    RETURN_IF_ERROR(compressor_->Finish(&packed_));
    RETURN_IF_ERROR(Write(packed_));
  }
  return file_->Close();
}

}  // namespace tusk::mapreduce
