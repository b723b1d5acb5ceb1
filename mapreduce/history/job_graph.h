// The graph on a program's page: a panel for each action, and in it a card for each stage, which
// names its operators. Stages and actions that repeat are drawn once (job_folding.h).
//
// The cards stand below each other in a CSS grid, so the browser wraps their text at any width.
// Arrows are borders of boxes that span the grid's rows: shuffles run between neighbouring cards or
// on the left, and cached RDDs on the right.
#pragma once

#include "common/http/html.h"
#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

Html JobGraph(const JobView& job);

}  // namespace tusk::mapreduce
