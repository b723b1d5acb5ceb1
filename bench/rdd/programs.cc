// The programs of SparkPrograms.java as a user writes them in C++, and the making of their pairs.
//
//   kmeans POINTS ITERATIONS | sort IN OUT | join LEFT RIGHT OUT | pairs COUNT STEP OUT
#include <tusk/rdd_operators.h>

#include <cmath>
#include <random>

#include "examples/logistic_regression/rdd_way.h"

namespace {

using logistic_regression::kFeatures;
using logistic_regression::Point;
using Args = std::vector<std::string>;

constexpr int kPartitions = 8;
constexpr size_t kClusters = 10;
using Centers = std::array<std::array<double, kFeatures>, kClusters>;

struct Sums {
  Centers coordinates{};
  std::array<double, kClusters> points{};
};

void AddToNearest(const Centers& centers, const Point& point, Sums& sums) {
  size_t nearest = 0;
  double least = INFINITY;
  for (size_t c = 0; c < kClusters; ++c) {
    double distance = 0;
    for (size_t j = 0; j < kFeatures; ++j) {
      distance += (point.x[j] - centers[c][j]) * (point.x[j] - centers[c][j]);
    }
    nearest = distance < least ? c : nearest;
    least = std::min(least, distance);
  }
  for (size_t j = 0; j < kFeatures; ++j) sums.coordinates[nearest][j] += point.x[j];
  ++sums.points[nearest];
}

void Merge(Sums& sums, const Sums& part) {
  for (size_t c = 0; c < kClusters; ++c) {
    for (size_t j = 0; j < kFeatures; ++j) sums.coordinates[c][j] += part.coordinates[c][j];
    sums.points[c] += part.points[c];
  }
}

tusk::Status KMeans(tusk::Session& session, const Args& args) {
  const auto points = logistic_regression::ReadPoints(session, args.at(1)).Cache();
  Centers centers{};
  // No point is equally far from two such centers. Rounding would decide that, in Java otherwise.
  for (size_t c = 0; c < kClusters; ++c) centers[c][c] = std::sqrt(1 + c / 97.0);
  for (int i = 1; i <= std::stoi(args.at(2)); ++i) {
    const logistic_regression::IterationClock clock;
    const auto add = [](const Centers& at, Sums& to, const Point& p) { AddToNearest(at, p, to); };
    ASSIGN_OR_RETURN(const Sums sums, points.Aggregate(tusk::Bind(centers), Sums(), add, Merge));
    for (size_t c = 0; c < kClusters; ++c) {
      for (size_t j = 0; j < kFeatures; ++j)
        centers[c][j] = sums.coordinates[c][j] / sums.points[c];
    }
    session.Print(clock.Line(i));
  }
  for (const auto& center : centers) session.Print("center " + std::to_string(center[0]) + "\n");
  return tusk::Status::Ok();
}

auto ReadPairs(tusk::Session& session, const std::string& path) {
  return session.TextFile(path).Map([](std::string_view line) {
    const size_t tab = line.find('\t');
    return std::pair(line.substr(0, tab), line.substr(tab + 1));
  });
}

// Writes lines of 100 bytes. Each of `count` keys comes once, in an order that depends on `step`,
// which has no divisor in common with `count`.
tusk::Status MakePairs(tusk::Session& session, const Args& args) {
  const auto fill = [](uint64_t count, uint64_t step, int part, tusk::Emitter<std::string>& out) {
    std::mt19937_64 random(step + part);
    for (uint64_t i = part; i < count; i += 4) {
      std::string line =
          std::to_string(1'000'000'000 + i * step % count * 2'654'435'761 % 9'000'000'000) + "\t";
      while (line.size() < 99) line += std::to_string(random());
      out.Emit(line.substr(0, 99));
    }
  };
  return session.Parallelize(std::vector{0, 1, 2, 3}, 4)
      .FlatMap<std::string>(tusk::Bind(std::stoul(args.at(1)), std::stoul(args.at(2))), fill)
      .SaveAsTextFile(args.at(3));
}

tusk::Status Run(tusk::Session& session, const Args& args) {
  if (args.at(0) == "kmeans") return KMeans(session, args);
  if (args[0] == "pairs") return MakePairs(session, args);
  const auto pairs = ReadPairs(session, args.at(1));
  if (args[0] == "sort")
    return tusk::SortByKey(pairs, true, kPartitions).SaveAsTextFile(args.at(2));
  return pairs.Join(ReadPairs(session, args.at(2)), kPartitions).SaveAsTextFile(args.at(3));
}

}  // namespace

int main(int argc, char** argv) {
  auto session = tusk::Session::Open(argc, argv);
  return session.Finish(Run(session, session.args()));
}
