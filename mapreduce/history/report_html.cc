#include "mapreduce/history/report_html.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "common/base/quantity.h"

namespace tusk::mapreduce {
namespace {

constexpr char kReportStyle[] = R"(<style>
.verdict { background: var(--panel); border-left: 4px solid var(--link); padding: 0.3em 1em;
           margin: 0.8em 0; font-size: 1.1em; }
.verdict p { margin: 0.4em 0; }
.cards { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 26em), 1fr));
         gap: 0 3em; }
.cards p { margin: 0.5em 0; }
.bars { display: grid; grid-template-columns: fit-content(35%) 1fr; gap: 0.35em 0.7em;
        align-items: center; margin: 0.6em 0; font-size: 0.9em; line-height: 1.2; }
.bars > div { display: flex; align-items: center; margin-right: 4.8em; white-space: nowrap; }
.bars i { flex: none; height: 1.6em; min-width: 1px; }
.bars b { margin-left: 0.4em; font-weight: 600; }
.lines { padding: 0.8em 0.8em 2.8em 3.4em; }
.lines svg { display: block; overflow: visible; }
.legend { font-size: 0.9em; }
.legend span { display: inline-block; margin-right: 1.2em; }
.legend i { display: inline-block; width: 0.8em; height: 0.8em; border-radius: 50%;
            margin-right: 0.35em; }
.figures :is(th, td):not(:first-child) { text-align: right; }
.figures td:not(:first-child) { white-space: nowrap; }
.figures :is(th, td) { padding-right: min(1.6em, 2vw); }
details { margin: 0.5em 0; } summary { cursor: pointer; } dt { font-weight: 600; }
</style>
)";

double BarTotal(const BarChart::Bar& bar) {
  double total = 0;
  for (const BarChart::Part& part : bar.parts) total += std::max(0.0, part.value);
  return total;
}

std::string ValueText(ReportUnit unit, double value) {
  return unit == ReportUnit::kBytes ? BytesText(std::llround(value)) : SecondsText(value);
}

}  // namespace

const char* ChartColour(size_t index) {
  // These are from the Okabe-Ito palette.
  constexpr const char* kColours[] = {"#0072b2", "#d55e00", "#e69f00",
                                      "#009e73", "#56b4e9", "#cc79a7"};
  return kColours[index % std::size(kColours)];
}

Html LegendEntry(const std::string& name, size_t colour) {
  return Markup("<span><i style=\"background:{}\"></i>{}</span>", {ChartColour(colour), name});
}

Html BarChartHtml(const BarChart& chart) {
  double full_width = chart.full_width;
  for (const BarChart::Bar& bar : chart.bars) full_width = std::max(full_width, BarTotal(bar));
  Html rows;
  Html legend;
  std::vector<std::string> in_legend = {""};
  for (const BarChart::Bar& bar : chart.bars) {
    Html parts;
    for (const BarChart::Part& part : bar.parts) {
      if (part.value <= 0) continue;
      const std::string tip = part.name.empty() ? bar.label : part.name;
      parts += Markup("<i style=\"width:{}%;background:{}\" title=\"{}: {}\"></i>",
                      {100 * part.value / full_width, ChartColour(part.colour), tip,
                       ValueText(chart.unit, part.value)});
      if (std::ranges::find(in_legend, part.name) != in_legend.end()) continue;
      in_legend.push_back(part.name);
      legend += LegendEntry(part.name, part.colour);
    }
    rows += Markup("<span>{}</span><div>{}<b>{}</b></div>\n",
                   {bar.label, parts, ValueText(chart.unit, BarTotal(bar))});
  }
  return Markup("<div class=\"bars\">\n{}</div>\n", {rows}) +
         (legend.empty() ? Html() : Markup("<p class=\"legend\">{}</p>\n", {legend}));
}

std::string ReportPage(std::string_view title, const Html& body) {
  return HtmlPage(title, Markup(kReportStyle) + body);
}

}  // namespace tusk::mapreduce
