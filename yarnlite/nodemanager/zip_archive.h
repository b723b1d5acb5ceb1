// Unpacks zip archives, which Spark ships with every application, without a program for it.
//
// Reads what its directory lists, stored or deflated, above 4 GB too (zip64). Names stay within the
// folder; symbolic links are made last, so that no file is written through one.
//
// Functions over the file system; no state.
#pragma once

#include <functional>
#include <string>

#include "common/base/status.h"

namespace tusk::yarnlite {

// Makes the archive's files below `directory`, which is there. kDataLoss for an archive that is cut
// or damaged, kUnimplemented for an encrypted one or another compression. With `wanted`, only the
// entries whose names it accepts are made.
Status Unzip(const std::string& archive, const std::string& directory,
             const std::function<bool(const std::string&)>& wanted = nullptr);

}  // namespace tusk::yarnlite
