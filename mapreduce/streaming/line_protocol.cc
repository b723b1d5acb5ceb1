#include "mapreduce/streaming/line_protocol.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "common/base/text.h"

namespace tusk::mapreduce {

StatusOr<std::vector<std::string>> SplitCommand(std::string_view command) {
  std::vector<std::string> words;
  std::string word;
  char quote = 0;
  for (const char c : command) {
    const bool opens = quote == 0 && (c == '\'' || c == '"');
    const bool closes = quote != 0 && c == quote;
    if (!opens && !closes && (quote != 0 || c != ' ')) {
      word.push_back(c);
      continue;
    }
    if (!word.empty()) words.push_back(std::exchange(word, {}));
    quote = opens ? c : closes ? 0 : quote;
  }
  if (quote != 0) {
    return InvalidArgumentError("the command has an open quote: " + std::string(command));
  }
  if (!word.empty()) words.push_back(std::move(word));
  if (words.empty()) return InvalidArgumentError("the command is empty");
  return words;
}

std::pair<std::string_view, std::string_view> SplitKeyValue(std::string_view line,
                                                            std::string_view separator,
                                                            int fields) {
  size_t at = 0;
  for (int field = 0; field < std::max(fields, 1); ++field) {
    const size_t found = line.find(separator, at);
    if (found == std::string_view::npos) return {line, {}};
    at = found + separator.size();
  }
  return {line.substr(0, at - separator.size()), line.substr(at)};
}

Status OutputLines::Feed(std::string_view bytes, const Take& take) {
  if (after_cr_ && bytes.starts_with('\n')) bytes.remove_prefix(1);
  if (!bytes.empty()) after_cr_ = false;
  while (!bytes.empty()) {
    size_t end = bytes.find('\n');
    end = std::min(end, bytes.substr(0, end).find('\r'));
    if (end == std::string_view::npos) {
      partial_.append(bytes);
      break;
    }
    if (partial_.empty()) {
      RETURN_IF_ERROR(take(bytes.substr(0, end)));
    } else {
      partial_.append(bytes.substr(0, end));
      RETURN_IF_ERROR(take(partial_));
      partial_.clear();
    }
    const bool cr = bytes[end] == '\r';
    bytes.remove_prefix(end + 1);
    if (cr && bytes.starts_with('\n')) {
      bytes.remove_prefix(1);
    } else {
      after_cr_ = cr && bytes.empty();
    }
  }
  return Status::Ok();
}

Status OutputLines::Finish(const Take& take) {
  if (partial_.empty()) return Status::Ok();
  return take(std::exchange(partial_, std::string()));
}

std::optional<ReporterLine> ParseReporterLine(std::string_view line, std::string_view prefix) {
  constexpr std::string_view kCounter = "counter:";
  constexpr std::string_view kStatus = "status:";
  if (!line.starts_with(prefix)) return std::nullopt;
  line.remove_prefix(prefix.size());
  ReporterLine parsed;
  if (line.substr(0, kStatus.size()) == kStatus) {
    parsed.status = std::string(line.substr(kStatus.size()));
    return parsed;
  }
  if (line.substr(0, kCounter.size()) != kCounter) return std::nullopt;
  line.remove_prefix(kCounter.size());
  const size_t first = line.find(',');
  const size_t last = line.rfind(',');
  if (first == std::string_view::npos || first == last) return std::nullopt;
  parsed.group = std::string(line.substr(0, first));
  parsed.counter = std::string(line.substr(first + 1, last - first - 1));
  std::string_view amount = line.substr(last + 1);
  amount = amount.substr(0, amount.find_last_not_of(" \t\r") + 1);
  if (!ParseInto(amount, &parsed.amount)) return std::nullopt;
  return parsed;
}

std::string EnvironmentName(std::string_view key) {
  std::string name(key);
  for (char& c : name) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0) c = '_';
  }
  return name;
}

}  // namespace tusk::mapreduce
