// The distributed cache as a program sees it: Job::AddCacheFile and Context::CacheFile.
//
// Files of -files and -archives lie in the runner's folder before it starts. Those that a job adds
// may not have existed then, so the first task that asks for one copies it there.
//
// Threads: thread-safe; a copy appears whole, by a rename.
// On disk: <runner's folder>/.tusk-cache/<hash of the files' paths and versions>/<name>, until the
//          runner ends.
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"
#include "mapreduce/api/job_options.h"
#include "mapreduce/engine/plan/task_context.h"

namespace tusk::mapreduce {

// Looks up each "PATH" or "PATH#NAME", and notes in `options` what Context::CacheFile has to copy.
Status DescribeCacheFiles(FileSystem& fs, const std::vector<std::string>& files,
                          JobOptions* options);

}  // namespace tusk::mapreduce
