// Jobs that run one after the other, each over the output of the one before.
//
//   count.AddInput(in);
//   rank.SetOutput(out);
//   return program.Finish(tusk::RunChain(program, {count, rank}));
//
// On disk: a job without an output of its own writes to .<name>.<application id>.chain/<number>
//          beside the last job's output. That folder is removed when the chain ends, also when it
//          fails. A driver that is started again goes on behind the jobs that were done.
// Fails:   before the first job if any output exists; else with the first job that fails.
#pragma once

#include <vector>

#include "mapreduce/api/job.h"

namespace tusk {

// Returns the last job's result. A later job may have further inputs of its own.
TUSK_EXPORT StatusOr<mapreduce::JobResult> RunChain(Program& program, std::vector<Job> jobs);

}  // namespace tusk
