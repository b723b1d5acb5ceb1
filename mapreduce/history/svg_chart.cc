#include "mapreduce/history/svg_chart.h"

#include <algorithm>
#include <cstdio>

#include "common/base/quantity.h"
#include "mapreduce/history/axis.h"
#include "mapreduce/history/report_html.h"

namespace tusk::mapreduce {
namespace {

constexpr double kPlotHeight = 150;  // pixels

// Where values are drawn. X is in percent of the width, so that the plot stretches and its text
// does not. Y is in pixels.
struct PlotScale {
  size_t count = 0;
  double top_seconds = 1;

  double X(size_t index) const {
    return count < 2 ? 50 : 100 * static_cast<double>(index) / static_cast<double>(count - 1);
  }
  double Y(double seconds) const { return kPlotHeight * (1 - seconds / top_seconds); }
};

Html TimeMark(double seconds, const PlotScale& scale) {
  char text[32];
  std::snprintf(text, sizeof(text), "%g s", seconds);
  const double y = scale.Y(seconds);
  return Markup(
      "<line class=\"grid\" x2=\"100%\" y1=\"{}\" y2=\"{}\"/>"
      "<text x=\"-10\" y=\"{}\" text-anchor=\"end\">{}</text>\n",
      {y, y, y + 4, text});
}

Html CountMarks(const PlotScale& scale) {
  const auto step = static_cast<size_t>(RoundMarks(static_cast<double>(scale.count), 10)[1]);
  Html marks;
  for (size_t number = 1; number <= scale.count; ++number) {
    if (number > 1 && step > 1 && number % step != 0) continue;
    marks += Markup("<text x=\"{}%\" y=\"{}\" text-anchor=\"middle\">{}</text>\n",
                    {scale.X(number - 1), kPlotHeight + 20, number});
  }
  return marks;
}

Html Curve(const LineChart::Series& series, const PlotScale& scale) {
  Html shapes;
  for (size_t i = 0; i < series.seconds.size(); ++i) {
    const double x = scale.X(i);
    const double y = scale.Y(series.seconds[i]);
    if (i > 0) {
      shapes += Markup("<line x1=\"{}%\" y1=\"{}\" x2=\"{}%\" y2=\"{}\"/>",
                       {scale.X(i - 1), scale.Y(series.seconds[i - 1]), x, y});
    }
    shapes += Markup("<circle cx=\"{}%\" cy=\"{}\" r=\"2.5\"><title>{}, {}: {}</title></circle>\n",
                     {x, y, series.name, i + 1, SecondsText(series.seconds[i])});
  }
  const char* const colour = ChartColour(series.colour);
  return Markup("<g stroke=\"{}\" fill=\"{}\" stroke-width=\"2\">\n{}</g>\n",
                {colour, colour, shapes});
}

}  // namespace

Html LineChartHtml(const LineChart& chart) {
  PlotScale scale;
  double most = chart.reach;
  for (const LineChart::Series& series : chart.series) {
    scale.count = std::max(scale.count, series.seconds.size());
    for (const double seconds : series.seconds) most = std::max(most, seconds);
  }
  const std::vector<double> marks = RoundMarks(most, 5);
  scale.top_seconds = marks.back();

  Html plot;
  for (const double mark : marks) plot += TimeMark(mark, scale);
  plot += CountMarks(scale);
  plot += Markup("<text x=\"50%\" y=\"{}\" text-anchor=\"middle\">{}</text>\n",
                 {kPlotHeight + 38, chart.x_label});
  Html legend;
  for (const LineChart::Series& series : chart.series) {
    plot += Curve(series, scale);
    legend += LegendEntry(series.name, series.colour);
  }
  return Markup(
      "<div class=\"lines\"><svg width=\"100%\" height=\"{}\" role=\"img\" "
      "aria-label=\"time of each {}\">\n{}</svg></div>\n<p class=\"legend\">{}</p>\n",
      {kPlotHeight, chart.x_label, plot, legend});
}

}  // namespace tusk::mapreduce
