// The parts of a report: one HTML page that holds its style and its charts, so that it can be
// mailed, handed in, or opened years later.
//
// The browser lays the charts out. Their text keeps its size on a narrow screen, and a long label
// wraps. All texts are escaped, so they may hold anything.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/http/html.h"

namespace tusk::mapreduce {

enum class ReportUnit { kSeconds, kBytes };

// One bar per row, put together from parts, with their sum written beside it.
struct BarChart {
  struct Part {
    std::string name;  // It is shown in the legend, unless it is empty.
    double value = 0;
    size_t colour = 0;  // for ChartColour
  };
  struct Bar {
    std::string label;
    std::vector<Part> parts;
  };
  ReportUnit unit = ReportUnit::kSeconds;
  double full_width = 0;  // Gives several charts one scale. The longest bar counts if it is longer.
  std::vector<Bar> bars;
};

Html BarChartHtml(const BarChart& chart);

// Returns one of six colours that colour-blind readers can tell apart too. The first is blue.
const char* ChartColour(size_t index);
// Returns a dot of that colour and its name, for a <p class="legend">.
Html LegendEntry(const std::string& name, size_t colour);

// Returns the whole page. Besides the classes of every page, `body` may use "verdict" for a box
// that stands out, and "cards" for sections that stand side by side where there is room.
std::string ReportPage(std::string_view title, const Html& body);

}  // namespace tusk::mapreduce
