#include "mapreduce/history/job_charts.h"

#include <map>
#include <set>

#include "common/base/quantity.h"

namespace tusk::mapreduce {
namespace {

constexpr double kWidth = 1100;
constexpr double kLabelWidth = 110;
constexpr double kPlotWidth = kWidth - kLabelWidth - 30;
constexpr double kBoxWidth = 200;
constexpr double kBoxHeight = 64;
constexpr double kColumnStep = kBoxWidth + 95;
constexpr double kRowStep = kBoxHeight + 16;
constexpr double kLaneStep = 18;
constexpr char kRed[] = "#d62f3a";
constexpr char kGrey[] = "#9aa3ad";

const char* ColourOf(StageId stage) {
  constexpr const char* kColours[] = {"#8c6d4f", "#3b7dd8", "#2f9e77",
                                      "#e0a030", "#8a63c9", "#35aec4"};
  return kColours[static_cast<uint32_t>(stage.value()) % std::size(kColours)];
}

// Cuts between UTF-8 characters.
std::string Shortened(const std::string& text, size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (text[most] & 0xc0) == 0x80) --most;
  return text.substr(0, most) + "…";
}

Html Label(double x, double y, const Html& text, const char* anchor = "start") {
  return Markup(R"(<text x="{}" y="{}" text-anchor="{}">{}</text>)", {x, y, anchor, text});
}

Html Bar(double x, double y, double width, double height, const char* colour, const Html& tip) {
  return Markup(R"(<rect x="{}" y="{}" width="{}" height="{}" fill="{}"><title>{}</title></rect>)",
                {x, y, width, height, colour, tip});
}

Html Rule(double x1, double y1, double x2, double y2) {
  return Markup(R"(<line class="grid" x1="{}" y1="{}" x2="{}" y2="{}"/>)", {x1, y1, x2, y2});
}

Html Picture(const char* name, double height, const Html& body) {
  return Markup("<svg role=\"img\" aria-label=\"{}\" viewBox=\"0 0 {} {}\">{}</svg>\n",
                {name, kWidth, height, body});
}

struct Box {
  const StageView* stage = nullptr;
  int column = 0;
  int row = 0;

  double x() const { return 1 + column * kColumnStep; }
  double y() const { return 1 + row * kRowStep; }
};

// A stage stands to the right of all its parents. It takes the row of the parent that is furthest
// to the left, so that no edge has to cross a box, unless another stage has taken that row.
std::map<StageId, Box> PlaceStages(std::span<const StageView> stages) {
  std::map<StageId, Box> boxes;
  std::set<const Box*> continued;
  int rows = 0;
  for (const StageView& stage : stages) {
    Box box{&stage};
    const Box* leader = nullptr;
    for (const StageId id : stage.detail.parents) {
      if (!boxes.contains(id)) continue;
      const Box& parent = boxes.at(id);
      box.column = std::max(box.column, parent.column + 1);
      if (leader == nullptr || parent.column < leader->column) leader = &parent;
    }
    box.row = leader != nullptr && continued.insert(leader).second ? leader->row : rows++;
    boxes[stage.status->id] = box;
  }
  return boxes;
}

Html DrawBox(const Box& box) {
  const StageView& stage = *box.stage;
  std::string files;
  if (stage.detail.input_bytes > 0) files = "in " + BytesText(stage.detail.input_bytes) + " ";
  if (stage.detail.output_bytes > 0) files += "out " + BytesText(stage.detail.output_bytes);
  Html out = Markup(R"(<rect class="box" x="{}" y="{}" width="{}" height="{}"/>)",
                    {box.x(), box.y(), kBoxWidth, kBoxHeight});
  out += Bar(box.x(), box.y(), 5, kBoxHeight, ColourOf(stage.status->id), stage.Title());
  const double x = box.x() + 13;
  out += Label(x, box.y() + 19,
               Markup(R"(<tspan font-weight="bold">{}</tspan> {})",
                      {stage.number(), Shortened(stage.status->name, 21)}));
  out += Label(
      x, box.y() + 37,
      Markup("{}/{} tasks, {}", {stage.done, stage.status->tasks, SecondsText(stage.seconds)}));
  out += Label(x, box.y() + 55, files);
  return Markup("<g><title>{}</title>{}</g>\n", {stage.detail.operators, out});
}

Html DrawEdge(const Box& from, const Box& to) {
  const double x1 = from.x() + kBoxWidth;
  const double y1 = from.y() + kBoxHeight / 2;
  const double y2 = to.y() + kBoxHeight / 2;
  const StageStatus& writer = *from.stage->status;
  return Markup(R"(<path class="edge{}" d="M{} {}H{}V{}H{}m-7 -4l7 4l-7 4"/>)",
                {writer.skew.empty() ? "" : " bad", x1, y1, to.x() - 20, y2, to.x()}) +
         Label(x1 + 7, y1 - 6, BytesText(writer.shuffle_bytes));
}

// The stretch of time in which attempts ran, in seconds since the program's start.
struct TimeAxis {
  explicit TimeAxis(const JobView& job) : start_ms(job.status.start_ms) {
    from = to = job.attempts.empty() ? 0 : Begin(job.attempts.front());
    for (const AttemptDetail& attempt : job.attempts) {
      from = std::min(from, Begin(attempt));
      to = std::max(to, End(attempt));
    }
  }
  double Begin(const AttemptDetail& attempt) const {
    return SecondsBetween(start_ms, attempt.start_ms);
  }
  double End(const AttemptDetail& attempt) const {
    return Begin(attempt) + SecondsBetween(0, attempt.run_ms);
  }
  double X(double seconds) const {
    return kLabelWidth + kPlotWidth * (seconds - from) / std::max(to - from, 0.001);
  }

  int64_t start_ms;
  double from;
  double to;
};

Html DrawAttempt(const AttemptDetail& attempt, const TimeAxis& axis, double y) {
  constexpr const char* kStates[] = {"running", "succeeded", "failed", "killed"};
  const char* const colour = attempt.state == AttemptState::kFailed   ? kRed
                             : attempt.state == AttemptState::kKilled ? kGrey
                                                                      : ColourOf(attempt.stage);
  const double x = axis.X(axis.Begin(attempt));
  return Bar(
      x, y, std::max(1.0, axis.X(axis.End(attempt)) - x - 1), kLaneStep - 3, colour,
      Markup(
          "stage {}, partition {}: {}, {}{}",
          {attempt.stage.value(), attempt.partition, SecondsText(SecondsBetween(0, attempt.run_ms)),
           kStates[static_cast<int>(attempt.state)], attempt.speculative ? ", speculative" : ""}));
}

// Draws one worker's attempts from `*y` down, and moves `*y` below them.
Html DrawLanes(std::vector<const AttemptDetail*> attempts, const TimeAxis& axis, double* y) {
  constexpr double kRounding = 0.0015;  // Times are whole milliseconds.
  std::ranges::sort(attempts, {},
                    [](const auto* one) { return std::pair(one->start_ms, one->run_ms); });
  std::vector<double> lane_ends;
  Html out;
  for (const AttemptDetail* attempt : attempts) {
    const double begin = axis.Begin(*attempt);
    auto lane =
        std::ranges::find_if(lane_ends, [&](double end) { return end <= begin + kRounding; });
    if (lane == lane_ends.end()) lane = lane_ends.emplace(lane);
    *lane = axis.End(*attempt);
    out +=
        DrawAttempt(*attempt, axis, *y + kLaneStep * static_cast<double>(lane - lane_ends.begin()));
  }
  *y += kLaneStep * static_cast<double>(lane_ends.size());
  return out;
}

}  // namespace

Html StageMark(StageId stage) {
  return Markup(R"(<span style="color: {}">■</span>&nbsp;)", {ColourOf(stage)});
}

Html StageGraph(std::span<const StageView> stages) {
  const std::map<StageId, Box> boxes = PlaceStages(stages);
  Html edges;
  Html drawn;
  double width = 0;
  double height = 0;
  for (const auto& [id, box] : boxes) {
    for (const StageId parent : box.stage->detail.parents) {
      if (boxes.contains(parent)) edges += DrawEdge(boxes.at(parent), box);
    }
    drawn += DrawBox(box);
    width = std::max(width, box.x() + kBoxWidth + 1);
    height = std::max(height, box.y() + kBoxHeight + 1);
  }
  return Markup(
      "<div class=\"wide\"><svg role=\"img\" aria-label=\"stages\" width=\"{}\" "
      "height=\"{}\">{}{}</svg></div>\n",
      {width, height, edges, drawn});
}

Html TimeLine(const JobView& job) {
  constexpr int kTicks = 5;
  std::map<std::string, std::vector<const AttemptDetail*>> by_host;
  for (const AttemptDetail& attempt : job.attempts) by_host[attempt.host].push_back(&attempt);
  const TimeAxis axis(job);
  Html bars;
  Html grid;
  double y = 4;
  for (auto& [host, attempts] : by_host) {
    bars += Label(0, y + 12, Shortened(host, 15));
    bars += DrawLanes(std::move(attempts), axis, &y);
    grid += Rule(0, y + 2, kLabelWidth + kPlotWidth, y + 2);
    y += 8;
  }
  for (int tick = 0; tick <= kTicks; ++tick) {
    const double seconds = axis.from + (axis.to - axis.from) * tick / kTicks;
    const double x = axis.X(seconds);
    grid += Rule(x, 0, x, y) + Label(x, y + 14, SecondsText(seconds), "middle");
  }
  return Picture("time line", y + 20, grid + bars);
}

Html PartitionChart(const StageView& stage) {
  constexpr double kTop = 10;
  constexpr double kBottom = 100;
  const std::vector<int64_t>& bytes = stage.detail.partition_bytes;
  const int64_t largest = std::max<int64_t>(1, std::ranges::max(bytes));
  const int64_t per_entry = stage.detail.partitions_per_entry;
  const double step = std::min(60.0, kPlotWidth / static_cast<double>(bytes.size()));
  const double right = kLabelWidth + step * static_cast<double>(bytes.size());
  const int64_t label_every = (std::ssize(bytes) + 15) / 16;
  Html out = Rule(kLabelWidth, kTop, right, kTop) + Rule(kLabelWidth, kBottom, right, kBottom) +
             Label(kLabelWidth - 8, kTop + 4, BytesText(largest), "end");
  for (int64_t i = 0; i < std::ssize(bytes); ++i) {
    const double x = kLabelWidth + step * static_cast<double>(i);
    const double height =
        (kBottom - kTop) * static_cast<double>(bytes[i]) / static_cast<double>(largest);
    const bool hot = bytes[i] == largest && !stage.status->skew.empty();
    const Html which = per_entry == 1 ? Markup("partition {}", {i})
                                      : Markup("the largest of {} partitions from {} on",
                                               {per_entry, i * per_entry});
    out += Bar(x + step * 0.1, kBottom - height, step * 0.8, height,
               hot ? kRed : ColourOf(stage.status->id), which + ": " + BytesText(bytes[i]));
    if (i % label_every == 0) out += Label(x + step / 2, kBottom + 16, i * per_entry, "middle");
  }
  return Picture("partition sizes", kBottom + 22, out);
}

}  // namespace tusk::mapreduce
