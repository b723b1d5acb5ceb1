#include "cli/commands/dfs/sequence_text.h"

#include "cli/commands/dfs/transfer.h"
#include "mapreduce/formats/java_writable.h"
#include "mapreduce/formats/sequence_codec.h"

namespace tusk::cli {
namespace {

constexpr size_t kPrintBytes = 64 << 10;

class WholeFile final : public mapreduce::ByteSource {
 public:
  WholeFile(FileReader* file, std::string_view head) : file_(file), head_(head) {}

  StatusOr<size_t> Read(char* to, size_t size) override {
    if (head_.empty()) return file_->Read(to, size);
    const size_t got = head_.copy(to, size);
    head_.remove_prefix(got);
    return got;
  }

 private:
  FileReader* const file_;
  std::string_view head_;
};

// Leaves the last lines in `text`.
Status PrintRecords(mapreduce::SequenceDecoder& records, std::string* text) {
  ASSIGN_OR_RETURN(const auto print_key, mapreduce::PrinterOf(records.header().key_class));
  ASSIGN_OR_RETURN(const auto print_value, mapreduce::PrinterOf(records.header().value_class));
  for (std::string_view key, value;;) {
    ASSIGN_OR_RETURN(const bool more, records.Next(&key, &value));
    if (!more) return Status::Ok();
    if (!print_key(key, text) || !print_value(value, &text->append("\t"))) {
      return DataLossError("File is corrupt! A record before byte " +
                           std::to_string(records.position()) + " does not decode");
    }
    text->push_back('\n');
    if (text->size() >= kPrintBytes) RETURN_IF_ERROR(WriteStdout(std::exchange(*text, {})));
  }
}

}  // namespace

Status PrintSequenceFile(FileReader* file, std::string_view head) {
  WholeFile source(file, head);
  mapreduce::SequenceDecoder records;
  RETURN_IF_ERROR(records.ReadHeader(&source));
  std::string text;
  const Status printed = PrintRecords(records, &text);
  RETURN_IF_ERROR(WriteStdout(text));
  return printed;
}

}  // namespace tusk::cli
