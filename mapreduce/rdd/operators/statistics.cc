#include "mapreduce/rdd/operators/statistics.h"

#include <algorithm>

namespace tusk {
namespace {

using Counts = std::vector<int64_t>;

StatusOr<Buckets> CountBetween(const Rdd<double>& numbers, const std::vector<double>& edges,
                               const Where& where) {
  const auto add = [](const std::vector<double>& at, Counts& counts, double number) {
    if (!(number >= at.front() && number <= at.back())) return;
    ++counts[std::upper_bound(at.begin(), at.end() - 1, number) - at.begin() - 1];
  };
  const auto merge = [](Counts& counts, const Counts& part) {
    for (size_t i = 0; i < counts.size(); ++i) counts[i] += part[i];
  };
  ASSIGN_OR_RETURN(Counts counts,
                   numbers.Aggregate(Bind(edges), Counts(edges.size() - 1), add, merge, where));
  return Buckets{edges, std::move(counts)};
}

}  // namespace

// This is the update of Chan, Golub and LeVeque, which stays exact for numbers far from zero.
void StatCounter::Merge(const StatCounter& other) {
  if (other.count == 0) return;
  const double distance = other.mean - mean;
  const double weight = static_cast<double>(other.count) / static_cast<double>(count + other.count);
  squares += other.squares + static_cast<double>(count) * weight * distance * distance;
  mean += distance * weight;
  count += other.count;
  sum += other.sum;
  min = std::min(min, other.min);
  max = std::max(max, other.max);
}

StatusOr<StatCounter> Stats(const Rdd<double>& numbers, Where where) {
  return numbers.Aggregate(
      StatCounter(), [](StatCounter& stats, double number) { stats.Add(number); },
      [](StatCounter& stats, const StatCounter& part) { stats.Merge(part); }, where);
}

StatusOr<Buckets> Histogram(const Rdd<double>& numbers, int buckets, Where where) {
  if (buckets < 1 || buckets > 1'000'000) {
    return rdd::Refused("Histogram", where, "the number of buckets must be 1 to 1000000");
  }
  ASSIGN_OR_RETURN(const StatCounter stats, Stats(numbers, where));
  if (!std::isfinite(stats.max - stats.min) || std::isnan(stats.sum)) {
    return rdd::Refused("Histogram", where,
                        "Histogram on either an empty RDD or RDD containing +/-infinity or NaN");
  }
  if (stats.min == stats.max) buckets = 1;
  std::vector<double> edges;
  for (int i = 0; i < buckets; ++i)
    edges.push_back(stats.min + (stats.max - stats.min) * i / buckets);
  edges.push_back(stats.max);
  return CountBetween(numbers, edges, where);
}

StatusOr<Buckets> Histogram(const Rdd<double>& numbers, const std::vector<double>& edges,
                            Where where) {
  if (edges.size() < 2)
    return rdd::Refused("Histogram", where, "buckets array must have at least two elements");
  if (std::ranges::adjacent_find(edges, [](double a, double b) { return !(a < b); }) !=
      edges.end()) {
    return rdd::Refused("Histogram", where, "buckets should be sorted, without duplicates or NaN");
  }
  return CountBetween(numbers, edges, where);
}

}  // namespace tusk
