// The one operator of Python programs. As a stage's sink it hands the whole task to a Python worker
// and serves it; in a lineage node it only carries that node's pickled function.
//
// Fails: a worker that raises, dies, grows beyond its runner's memory or, where
//        mapreduce.task.timeout is set, says nothing for so long ends the attempt and is killed.
#pragma once

#include <string>

#include "mapreduce/engine/plan/operator.h"

namespace tusk::mapreduce::python {

OpSpec PythonOp(std::string pickled_function);

}  // namespace tusk::mapreduce::python
