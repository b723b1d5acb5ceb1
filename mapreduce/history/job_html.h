// The small pieces of HTML that several sections of a program's page share, and the page's own style.
#pragma once

#include <string>
#include <vector>

#include "common/http/html.h"
#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

// The rules that this page needs beyond the style sheet of all pages.
Html JobPageStyle();

// A stage has the same colour everywhere on the page, and so have all stages that are folded with it.
const char* StageColour(const StageView& stage);
// Returns a small square in the stage's colour.
Html StageMark(const StageView& stage);

Html JobNote(const Html& text);
// These two are never broken across lines. The cell of 0 bytes is empty.
Html BytesCell(int64_t bytes);
Html SecondsCell(double seconds);

// Returns "1 task" or "1,200 tasks".
std::string CountOf(int64_t count, const std::string& noun);
// Returns ascending numbers in few characters: "2", "2–20", "1, 4–6", "3, 5, 7, …, 41".
std::string NumberRanges(const std::vector<int>& numbers);

const char* AttemptStateName(AttemptState state);
// Both return nothing if the attempt has no log, or if its address is not one of plain HTTP.
std::string AttemptLogUrl(const AttemptDetail& attempt);
Html AttemptLogLink(const AttemptDetail& attempt, const Html& label);

}  // namespace tusk::mapreduce
