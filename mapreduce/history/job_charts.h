// The pictures on a program's page, as SVG. A stage has the same colour in all of them.
#pragma once

#include "common/http/html.h"
#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

// Draws stages from left to right, with the bytes of each shuffle on its edge.
Html StageGraph(std::span<const StageView> stages);

// Draws a bar for each attempt, in as many lanes per worker as ran there at a time.
Html TimeLine(const JobView& job);

// Draws a column for each partition of the stage's shuffle, which has at least one.
Html PartitionChart(const StageView& stage);

// Returns a small square in the stage's colour.
Html StageMark(StageId stage);

}  // namespace tusk::mapreduce
