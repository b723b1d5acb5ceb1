// What -text shows of a sequence file: a line of key, tab and value for each record.
#pragma once

#include <string_view>

#include "client/file_system.h"
#include "common/base/status.h"

namespace tusk::cli {

// `head` is what has been read of `file` already. The records before a damaged one are printed.
Status PrintSequenceFile(FileReader* file, std::string_view head);

}  // namespace tusk::cli
