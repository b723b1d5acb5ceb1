#include "datanode/storage/scan_cursor.h"

#include <string_view>

#include "common/base/text.h"

namespace tusk::datanode {
namespace {

constexpr std::string_view kPass = "pass=";
constexpr std::string_view kLast = "last=";
constexpr std::string_view kEnd = "end";

// What stands behind `name` on the next line; nullopt when the line is another one.
std::optional<std::string_view> TakeLine(std::string_view* text, std::string_view name) {
  const size_t end = text->find('\n');
  if (!text->starts_with(name) || end == std::string_view::npos) return std::nullopt;
  const std::string_view value = text->substr(name.size(), end - name.size());
  text->remove_prefix(end + 1);
  return value;
}

}  // namespace

StatusOr<ScanCursor> LoadScanCursor(Env* env, const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, env->ReadFile(path));
  std::string_view rest = text;
  const auto pass = TakeLine(&rest, kPass);
  const auto last = TakeLine(&rest, kLast);
  ScanCursor cursor;
  int64_t id = 0;
  const bool good = pass && last && ParseInto(*pass, &cursor.pass_began_ms) &&
                    (last->empty() || *last == kEnd || ParseInto(*last, &id));
  if (!good) return DataLossError(path + " is damaged");
  cursor.at_end = *last == kEnd;
  if (!last->empty() && !cursor.at_end) cursor.last = BlockId(id);
  return cursor;
}

Status SaveScanCursor(Env* env, const std::string& path, const ScanCursor& cursor) {
  std::string text(kPass);
  text += std::to_string(cursor.pass_began_ms) + "\n" + std::string(kLast);
  if (cursor.at_end) {
    text += kEnd;
  } else if (cursor.last) {
    text += std::to_string(cursor.last->value());
  }
  return env->WriteFileAtomically(path, text + "\n");
}

}  // namespace tusk::datanode
