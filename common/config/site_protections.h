// Settings by which an administrator protects a cluster. No daemon starts unless they all hold.
#pragma once

#include <string>

#include "common/base/status.h"
#include "common/config/configuration.h"

namespace tusk {

// Fails with one line about the first such setting that is invalid, misspelt or without effect.
Status CheckProtections(const Configuration& configuration);
// The same for the settings that a job has of its own.
Status CheckJobProtections(const Configuration& configuration);

// Whether `name` is a key of Hadoop's for a protection that Tusk gives in its own way.
bool IsProtectionInEffect(const Configuration& configuration, const std::string& name);

}  // namespace tusk
