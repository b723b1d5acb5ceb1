// The two operators behind a keyed node (keyed_node.h). Both are EncodedOps.
//
// Inputs come in order of keys, so a task holds the values of one key at a time, whatever the size
// of its partition.
#pragma once

#include "mapreduce/rdd/keyed_node.h"

namespace tusk::rdd {

// Returns the map side of a shuffle for `step`.
StatusOr<mapreduce::OpSpec> ShuffleWriterFor(KeyedStep step, const Partitioner& partitioner);

// Returns the node's own operator. An input without an encoder is a shuffle.
mapreduce::OpSpec KeyedOperatorFor(KeyedStep step);

}  // namespace tusk::rdd
