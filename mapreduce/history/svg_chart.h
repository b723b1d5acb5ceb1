// A chart of times over 1, 2, 3 ... as SVG, for a ReportPage (report_html.h).
#pragma once

#include <string>
#include <vector>

#include "common/http/html.h"

namespace tusk::mapreduce {

struct LineChart {
  struct Series {
    std::string name;
    std::vector<double> seconds;
    size_t colour = 0;  // for ChartColour
  };
  std::string x_label;
  double reach = 0;  // The axis reaches at least so many seconds. Gives several charts one scale.
  std::vector<Series> series;
};

// Both axes have round marks, and the axis of time begins at 0.
Html LineChartHtml(const LineChart& chart);

}  // namespace tusk::mapreduce
