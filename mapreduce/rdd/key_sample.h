// Estimates how a collection's keys are distributed. The same input gives the same sample.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "mapreduce/rdd/rdd_node.h"

namespace tusk::rdd {

// Longer keys are cut to this length, so that a sample stays small.
inline constexpr size_t kSampledKeyBytes = 256;

// Runs a job and returns encoded keys, each with the share of all records that it stands for. The
// sample is fine enough to cut the keys into `partitions` ranges.
StatusOr<std::map<std::string, double>> SampleKeys(const char* name, const EncodedInput& input,
                                                   int partitions, const Where& where);

// Returns, in order, the keys that alone would fill a quarter of one of `partitions` or more.
TUSK_EXPORT StatusOr<std::vector<std::string>> FindHotKeys(const char* name,
                                                           const EncodedInput& input,
                                                           int partitions, const Where& where);

}  // namespace tusk::rdd
