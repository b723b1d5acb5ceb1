// Lists the operators that the tasks of a stage run, for the program's page.
#pragma once

#include <string>
#include <vector>

#include "mapreduce/engine/driver/cache_locations.h"
#include "mapreduce/engine/plan/lineage.h"
#include "mapreduce/engine/plan/program_detail.h"

namespace tusk::mapreduce {

// Returns the operators of the stage that ends in `last`. The list begins at a cached node whose
// partitions `cache` holds all of, or at every cached node if the stage's tasks have `found_all` that
// they looked for. Its size is bounded: long names are cut, and one entry stands for the middle of a
// long list.
std::vector<OperatorDetail> OperatorsOfStage(const Lineage& lineage, const CacheLocations& cache,
                                             LineageId last, bool found_all);

// Returns as much of a name as a report keeps.
std::string NameInReport(const std::string& name);

}  // namespace tusk::mapreduce
