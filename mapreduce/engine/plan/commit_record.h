// What a driver writes down before it commits a job's output, for the attempt that may follow it.
//
// On disk: the fields in their order, as serializer.h writes them. Both attempts are the same binary,
//          and the record goes when the application ends, so it has no version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/macros.h"
#include "mapreduce/engine/plan/engine.h"

namespace tusk::mapreduce {

struct TUSK_EXPORT CommitRecord {
  int driver_attempt = 0;
  uint64_t inode = 0;  // Of the work directory; its rename to `target` keeps it.
  std::string target;
  JobResult result;  // Without its stages.

  std::string Encode() const;
  // Returns nothing for a record that was cut off. Its job was not committed.
  static std::optional<CommitRecord> Decode(std::string_view bytes);
};

}  // namespace tusk::mapreduce
