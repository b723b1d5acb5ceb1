// Groups a program's stages by action, and folds the rounds of its loops.
//
// Stages are alike if they have the same operators from the same lines of the program. Actions are
// alike if they come from the same line and their stages are alike. Numbers within names, as in
// "gradient 7", make no difference.
#pragma once

#include <span>
#include <vector>

#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

// Returns the folded actions in the order in which each first occurs, and sets StageView::fold.
// `stages` are in the order of their ids.
std::vector<FoldedAction> FoldActions(std::span<StageView> stages);

}  // namespace tusk::mapreduce
