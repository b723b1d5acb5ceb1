// What the job's page calls the phases of a MapReduce job: the classes that the program wrote, or the
// commands of a streaming job.
#pragma once

#include <vector>

#include "mapreduce/api/job_options.h"
#include "mapreduce/engine/plan/lineage.h"

namespace tusk::mapreduce {

// Returns "TextInput" and "Mapper: Tokenizer" for a map phase, "Combiner: Sum" for the sink that
// writes the shuffle, and "Reducer: Sum" for a reduce phase. Returns nothing for a null `phase`, and
// for one that runs nothing of the program's.
std::vector<OperatorCall> CallsOfPhase(const OpDescriptor* phase, const JobOptions& options);

}  // namespace tusk::mapreduce
