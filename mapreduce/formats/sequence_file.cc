#include "mapreduce/formats/sequence_file.h"

#include <algorithm>

namespace tusk {
namespace mapreduce {
namespace {

// Reads a file's beginning in small pieces, for a split that lies in another block.
class HeaderSource final : public ByteSource {
 public:
  explicit HeaderSource(const SplitFile* file) : file_(file) {}

  StatusOr<size_t> Read(char* to, size_t size) override {
    ASSIGN_OR_RETURN(const std::string bytes, file_->ReadAt(at_, std::min<size_t>(size, 4096)));
    at_ += std::ssize(bytes);
    return bytes.copy(to, size);
  }

 private:
  const SplitFile* const file_;
  int64_t at_ = 0;
};

Status WrongClass(const std::string& part, std::string_view asked, const std::string& found) {
  return InvalidArgumentError("wrong " + part + " class: " + std::string(asked) + " is not class " +
                              found + "; read it with the type that matches the file's class");
}

bool AppendBytes(std::string_view serialized, std::string* out) {
  BytesWritable value;
  if (!JavaWritable<BytesWritable>::Decode(serialized, &value)) return false;
  out->append(value.bytes);
  return true;
}

}  // namespace

StatusOr<SequenceFileHeader> SequenceCompression(const JobOptions& settings) {
  const std::string type = settings.Get(output_option::kCompressType).value_or("RECORD");
  SequenceFileHeader header;
  header.blocks = type == "BLOCK";
  if (type == "RECORD" || type == "BLOCK") {
    ASSIGN_OR_RETURN(header.codec, OutputCompression(settings.Get(output_option::kCompress),
                                                     settings.Get(output_option::kCodec)));
  } else if (type != "NONE") {
    return InvalidArgumentError(std::string(output_option::kCompressType) + "=" + type +
                                " is not known: expected NONE, RECORD or BLOCK");
  }
  return header;
}

Status SequenceFileReader::Open(TaskContext& task, std::string_view split) {
  ASSIGN_OR_RETURN(split_, FileSplit::Decode(split));
  ASSIGN_OR_RETURN(file_, SplitFile::OpenAs(task, split_, split_.offset, CompressionFormat::kNone));
  return FindFirstRecord().WithContext(path());
}

Status SequenceFileReader::FindFirstRecord() {
  if (empty()) return Status::Ok();
  decoder_.EndAt(split_.offset + split_.length);
  if (split_.offset == 0) return decoder_.ReadHeader(file_.source());
  HeaderSource beginning(&file_);
  RETURN_IF_ERROR(decoder_.ReadHeader(&beginning));
  const int64_t from = std::max(split_.offset, decoder_.position());
  RETURN_IF_ERROR(file_.Seek(from));
  return decoder_.SkipToSync(file_.source(), from);
}

Status SequenceFileReader::Expect(std::string_view keys, std::string_view values) const {
  if (empty()) return Status::Ok();
  if (keys != key_class()) return WrongClass("key", keys, key_class()).WithContext(path());
  if (values != value_class())
    return WrongClass("value", values, value_class()).WithContext(path());
  return Status::Ok();
}

StatusOr<bool> SequenceFileReader::Next(std::string_view* key, std::string_view* value) {
  if (empty()) return false;
  auto more = decoder_.Next(key, value);
  if (!more.ok()) return more.status().WithContext(path());
  return more;
}

Status SequenceFileReader::BadRecord() const {
  return DataLossError(path() + ": a record before byte " + std::to_string(decoder_.position()) +
                       " does not decode: the file is corrupt, or was written with other types");
}

double SequenceFileReader::progress() const {
  const auto done = static_cast<double>(decoder_.position() - split_.offset);
  return std::clamp(done / static_cast<double>(split_.length + 1), 0.0, 1.0);
}

Status SequenceFileWriter::Open(TaskContext& task, const JobOptions& options,
                                const std::string& name, std::string_view key_class,
                                std::string_view value_class) {
  const JobOptions settings =
      JobOptions().Over([&](std::string_view key) { return JobSetting(task, options, key); });
  ASSIGN_OR_RETURN(SequenceFileHeader header, SequenceCompression(settings));
  header.key_class = key_class;
  header.value_class = value_class;
  ASSIGN_OR_RETURN(
      const int64_t block_bytes,
      SizeOption(settings, output_option::kSequenceBlockBytes, SequenceEncoder::kBlockBytes));
  JobOptions as_it_is = options;
  as_it_is.Set(output_option::kCompress, "false");
  RETURN_IF_ERROR(file_.Open(task, name, as_it_is));
  encoder_.Begin(std::move(header), file_.buffer(), block_bytes);
  return Status::Ok();
}

Status SequenceFileWriter::Write(std::string_view key, std::string_view value) {
  RETURN_IF_ERROR(encoder_.Add(key, value, file_.buffer()));
  return file_.Flushed();
}

Status SequenceFileWriter::Close() {
  RETURN_IF_ERROR(encoder_.Finish(file_.buffer()));
  return file_.Close();
}

}  // namespace mapreduce

Status SequenceFileAsTextInput::Reader::Open(mapreduce::TaskContext& task,
                                             const mapreduce::JobOptions& /*options*/,
                                             std::string_view split) {
  RETURN_IF_ERROR(file_.Open(task, split));
  if (file_.empty()) return Status::Ok();
  ASSIGN_OR_RETURN(print_key_, PrinterOf(file_.key_class()));
  ASSIGN_OR_RETURN(print_value_, PrinterOf(file_.value_class()));
  return Status::Ok();
}

StatusOr<mapreduce::WritablePrinter> SequenceFileAsTextInput::Reader::PrinterOf(
    std::string_view java_class) const {
  if (keep_bytes_ && java_class == JavaWritable<BytesWritable>::kClass)
    return &mapreduce::AppendBytes;
  auto printer = mapreduce::PrinterOf(java_class);
  if (!printer.ok()) return printer.status().WithContext(path());
  return printer;
}

StatusOr<bool> SequenceFileAsTextInput::Reader::Next(std::string_view* key,
                                                     std::string_view* value) {
  ASSIGN_OR_RETURN(const bool more, file_.Next(key, value));
  if (!more) return false;
  key_.clear();
  value_.clear();
  if (!print_key_(*key, &key_) || !print_value_(*value, &value_)) return file_.BadRecord();
  *key = key_;
  *value = value_;
  return true;
}

}  // namespace tusk
