// The section of a program's page that shows the rates, lag and watermark of its streaming queries.
#pragma once

#include "common/http/html.h"
#include "mapreduce/history/job_view.h"

namespace tusk::mapreduce {

// It is empty if the program has none.
Html StreamSections(const JobView& job);

}  // namespace tusk::mapreduce
