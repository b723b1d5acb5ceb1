// Avro files of a stranger, as `-text` reads them. With the tag 0 the pieces together are the file.
// Otherwise the first piece is the schema and the others are the values of blocks, whose codec the
// first tag chooses.
#include "cli/commands/dfs/avro_file.h"
#include "cli/commands/dfs/testing/avro_samples.h"
#include "common/base/check.h"
#include "common/base/json.h"
#include "tests/fuzz/fuzz_target.h"

namespace tusk::fuzz {
namespace {

constexpr const char* kCodecs[] = {"null", "deflate", "snappy", "bzip2", "zstandard"};
constexpr size_t kMostBytes = 100'000;

std::string FileOf(const Input& input) {
  std::string file;
  if (input.front().tag == 0) {
    for (const Piece& piece : input) file += piece.bytes;
    return file;
  }
  const char* const codec = kCodecs[input.front().tag % std::size(kCodecs)];
  file = cli::AvroHeader(input.front().bytes, codec);
  for (size_t i = 1; i < input.size(); ++i) {
    if (!input[i].bytes.empty()) file += cli::AvroBlock(input[i].tag, input[i].bytes, codec);
  }
  return file;
}

}  // namespace

void RunTarget(const Input& input) {
  if (input.empty()) return;
  const std::string file = FileOf(input);
  std::string_view rest = file;
  size_t printed = 0;
  const auto read = [&rest](char* to, size_t most) -> StatusOr<size_t> {
    const size_t got = rest.copy(to, most);
    rest.remove_prefix(got);
    return got;
  };
  const auto print = [&printed](std::string_view lines) {
    printed += lines.size();
    while (!lines.empty()) {
      const size_t end = lines.find('\n');
      CHECK(end != std::string_view::npos && Json::Parse(lines.substr(0, end)).ok());
      lines.remove_prefix(end + 1);
    }
    return printed < kMostBytes ? Status::Ok() : CancelledError("enough");
  };
  IgnoreError(cli::PrintAvroFile(read, print, kMostBytes), "most inputs are damaged");
}

std::vector<Input> Seeds() {
  std::vector<Input> seeds;
  for (size_t tag = 1; tag <= std::size(kCodecs); ++tag) {
    const Input parts = {{static_cast<uint8_t>(tag), std::string(cli::kSampleSchema)},
                         {1, cli::SampleRecord()}};
    seeds.push_back(parts);
    seeds.push_back({{0, FileOf(parts)}});
  }
  return seeds;
}

}  // namespace tusk::fuzz
