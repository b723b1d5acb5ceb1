// What -text shows of an Avro data file: a line of JSON for each record.
//
// Avro's C library is not used, because its JSON is not that of Java's, which Hadoop prints.
#pragma once

#include <functional>
#include <string_view>

#include "common/base/status.h"

namespace tusk::cli {

// It returns 0 at the end of the file.
using AvroInput = std::function<StatusOr<size_t>(char* to, size_t most)>;

// `read` goes on behind the file's four magic bytes. The records before a damaged one are printed.
// `max_bytes` limits the schema, a block when it is packed and when it is not, and a record's text.
Status PrintAvroFile(const AvroInput& read, const std::function<Status(std::string_view)>& print,
                     size_t max_bytes = 256 << 20);

}  // namespace tusk::cli
