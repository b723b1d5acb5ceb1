// The charts on a program's page, as SVG. They give horizontal places in percent, so they fill any
// width while their text keeps its size.
#pragma once

#include "common/http/html.h"
#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

// Draws a bar for each attempt, in as many lanes per worker as ran there at a time.
Html TimeLine(const JobView& job);

// Draws a column for each partition of the stage's shuffle, which has at least one.
Html PartitionChart(const StageView& stage);

}  // namespace tusk::mapreduce
