#include "mapreduce/history/report_html.h"

#include "common/http/html.h"
#include "mapreduce/history/svg_chart.h"

namespace tusk::mapreduce {
namespace {

Html Table(const ReportTable& table) {
  Html rows;
  for (const auto& row : table.rows) rows += HtmlRow({row.begin(), row.end()});
  return HtmlTable({table.header.begin(), table.header.end()}, rows);
}

template <class Chart>
Html Figure(const Chart& chart) {
  return Markup("<h3>{}</h3>\n{}", {chart.title, Html::AlreadyEscaped(RenderSvg(chart))});
}

Html Section(const ReportSection& section) {
  Html out = HtmlHeading(section.heading);
  for (const std::string& text : section.paragraphs) out += HtmlParagraph(text);
  for (const ReportTable& table : section.tables) out += Table(table);
  for (const BarChart& chart : section.bars) out += Figure(chart);
  for (const LineChart& chart : section.lines) out += Figure(chart);
  return Markup("<section>\n<div class=\"figures\">{}</div></section>\n", {out});
}

}  // namespace

std::string RenderHtml(const HtmlReport& report) {
  Html body = Markup("<p class=\"subtitle\">{}</p>\n", {report.subtitle});
  for (const ReportSection& section : report.sections) body += Section(section);
  return HtmlPage(report.title, body);
}

}  // namespace tusk::mapreduce
