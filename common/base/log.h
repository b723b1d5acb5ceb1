// Structured log lines, thin over the logging library. One line per event, fields as key=value:
//   LOG_INFO("pipeline set up block={} targets={}", block_id, targets.size());
//
// Threads: every macro is thread-safe. Never log under a lock that serves requests.
// The command line logs only warnings and errors, to stderr.
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/status.h"
#include "common/base/strong_id.h"

namespace tusk {

struct LogOptions {
  std::string program;  // "namenode": part of every line
  std::string file;     // empty: stderr only
  int64_t max_file_bytes = 64 << 20;
  int max_files = 4;
  bool to_stderr = true;
  std::string level = "info";  // trace, debug, info, warn, error
};

// Once, early in main().
Status InitLogging(const LogOptions& options);
void FlushLogs();

// What the macros below expand to. Formatting and the logging library are in log.cc alone: in every
// file that logs they would be compiled again, which took a tenth of a whole build.
namespace log_internal {

enum class Level : uint8_t { kDebug, kInfo, kWarn, kError };

struct Site {
  Level level;
  const char* file;
  int line;
};

bool IsEnabled(Level level);
void Write(const Site& site, std::string_view format, fmt::format_args args);

// How a value enters the line: an error as its text, a typed id as its number.
template <typename T>
const T& Plain(const T& value) {
  return value;
}
inline std::string Plain(const Status& status) {
  return status.ToString();
}
template <typename Tag, typename Rep>
Rep Plain(StrongId<Tag, Rep> id) {
  return id.value();
}
template <typename T>
using PlainType = std::remove_cvref_t<decltype(Plain(std::declval<const T&>()))>;

// fmt::make_format_args takes no temporaries, so they become parameters first.
template <typename... Values>
void WriteValues(const Site& site, fmt::string_view format, const Values&... values) {
  Write(site, {format.data(), format.size()}, fmt::make_format_args(values...));
}

template <typename... Args>
void Format(const Site& site, fmt::format_string<PlainType<Args>...> format, const Args&... args) {
  WriteValues(site, format, Plain(args)...);
}

}  // namespace log_internal
}  // namespace tusk

#define TUSK_LOG(level, ...)                                                              \
  do {                                                                                    \
    if (::tusk::log_internal::IsEnabled(level)) {                                         \
      ::tusk::log_internal::Format(::tusk::log_internal::Site{level, __FILE__, __LINE__}, \
                                   __VA_ARGS__);                                          \
    }                                                                                     \
  } while (false)
#define LOG_DEBUG(...) TUSK_LOG(::tusk::log_internal::Level::kDebug, __VA_ARGS__)
#define LOG_INFO(...) TUSK_LOG(::tusk::log_internal::Level::kInfo, __VA_ARGS__)
#define LOG_WARN(...) TUSK_LOG(::tusk::log_internal::Level::kWarn, __VA_ARGS__)
#define LOG_ERROR(...) TUSK_LOG(::tusk::log_internal::Level::kError, __VA_ARGS__)
