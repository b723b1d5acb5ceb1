// A small file that holds an epoch: a number that only grows, kept by a journal for its writers and
// by a DataNode for the NameNode that it obeys.
//
// On disk: "epoch=", 19 digits, a newline. Always of the same length and written over in place, in
//          one sector: a power loss leaves the old number or the new one, and a full disk is no
//          hindrance once the file is there.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/base/text.h"
#include "common/io/env.h"

namespace tusk {

inline constexpr std::string_view kEpochFilePrefix = "epoch=";
inline constexpr size_t kEpochFileDigits = 19;

// 0 when there is no such file; kDataLoss when it holds anything else.
inline StatusOr<uint64_t> ReadEpochFile(Env* env, const std::string& path) {
  const StatusOr<std::string> text = env->ReadFile(path);
  if (text.status().code() == Code::kNotFound) return uint64_t{0};
  if (!text.ok()) return text.status();
  std::string_view rest = *text;
  uint64_t epoch = 0;
  if (rest.starts_with(kEpochFilePrefix) && rest.ends_with('\n')) {
    rest = rest.substr(kEpochFilePrefix.size(), rest.size() - kEpochFilePrefix.size() - 1);
    if (ParseInto(rest, &epoch)) return epoch;
  }
  return DataLossError(path + " is damaged: it should hold one line like epoch=7");
}

// Durable when it returns Ok.
inline Status WriteEpochFile(Env* env, const std::string& path, uint64_t epoch) {
  const std::string digits = std::to_string(epoch);
  std::string text(kEpochFilePrefix);
  text.append(kEpochFileDigits - std::min(kEpochFileDigits, digits.size()), '0');
  text += digits + "\n";
  const StatusOr<FileInfo> old = env->Stat(path);
  if (!old.ok() || old->size != static_cast<int64_t>(text.size())) {
    return env->WriteFileAtomically(path, text);
  }
  ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env->Open(path, OpenMode::kReadWrite));
  RETURN_IF_ERROR(file->WriteAt(0, text));
  RETURN_IF_ERROR(file->Sync());
  return file->Close();
}

}  // namespace tusk
