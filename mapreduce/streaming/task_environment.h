// What a streaming program finds in its environment: the container's variables, the job's whole
// configuration with "_" for other characters, under the names of Hadoop 1 too, and what the task
// is.
#pragma once

#include <string>
#include <vector>

#include "mapreduce/api/job_options.h"
#include "mapreduce/engine/plan/task_context.h"
#include "mapreduce/formats/file_input.h"

namespace tusk::mapreduce {

// `split`: of a mapper, else null. `folder`: where the program runs.
// Makes the attempt's output directory, if the task has one, and fails if that cannot be done.
StatusOr<std::vector<std::string>> TaskEnvironment(TaskContext& task, const JobOptions& options,
                                                   bool is_map, const FileSplit* split,
                                                   const std::string& folder);

}  // namespace tusk::mapreduce
