// Charts as SVG elements, for pages that bring no scripts.
#pragma once

#include <string>

#include "mapreduce/history/report_html.h"

namespace tusk::mapreduce {

std::string RenderSvg(const BarChart& chart);
std::string RenderSvg(const LineChart& chart);

}  // namespace tusk::mapreduce
