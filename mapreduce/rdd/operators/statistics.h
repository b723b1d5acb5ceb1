// Statistics of a collection of numbers, which are taken as doubles.
#pragma once

#include <cmath>
#include <limits>

#include "mapreduce/rdd/rdd.h"

namespace tusk {

struct TUSK_EXPORT StatCounter {
  void Add(double value) { Merge({1, value, value, 0, value, value}); }
  void Merge(const StatCounter& other);

  // These are NaN where there are too few numbers.
  double Variance() const { return count > 0 ? squares / static_cast<double>(count) : NAN; }
  double SampleVariance() const {
    return count > 1 ? squares / static_cast<double>(count - 1) : NAN;
  }
  double Stdev() const { return std::sqrt(Variance()); }
  double SampleStdev() const { return std::sqrt(SampleVariance()); }

  int64_t count = 0;
  double sum = 0;
  double mean = 0;
  double squares = 0;  // The sum of the squared distances from the mean.
  double min = std::numeric_limits<double>::infinity();
  double max = -std::numeric_limits<double>::infinity();
};

// counts[i] numbers lie in [edges[i], edges[i + 1]); the last bucket includes its upper edge.
struct Buckets {
  std::vector<double> edges;
  std::vector<int64_t> counts;
};

TUSK_EXPORT StatusOr<StatCounter> Stats(const Rdd<double>& numbers, Where where = Where::current());
// Cuts the range of the numbers into buckets of equal width; into one if all numbers are equal.
TUSK_EXPORT StatusOr<Buckets> Histogram(const Rdd<double>& numbers, int buckets,
                                        Where where = Where::current());
// Numbers outside of the edges and NaN are not counted.
TUSK_EXPORT StatusOr<Buckets> Histogram(const Rdd<double>& numbers,
                                        const std::vector<double>& edges,
                                        Where where = Where::current());

namespace rdd {
template <class T>
Rdd<double> AsDoubles(const Rdd<T>& numbers, const Where& where) {
  static_assert(std::is_arithmetic_v<T>, "Stats and Histogram work on numbers: Map to these first");
  return numbers.Map([](T number) { return static_cast<double>(number); }, where);
}
}  // namespace rdd

template <class T>
StatusOr<StatCounter> Stats(const Rdd<T>& numbers, Where where = Where::current()) {
  const rdd::ShownAs shown("Stats");
  return Stats(rdd::AsDoubles(numbers, where), where);
}
template <class T>
StatusOr<Buckets> Histogram(const Rdd<T>& numbers, int buckets, Where where = Where::current()) {
  const rdd::ShownAs shown("Histogram");
  return Histogram(rdd::AsDoubles(numbers, where), buckets, where);
}
template <class T>
StatusOr<Buckets> Histogram(const Rdd<T>& numbers, const std::vector<double>& edges,
                            Where where = Where::current()) {
  const rdd::ShownAs shown("Histogram");
  return Histogram(rdd::AsDoubles(numbers, where), edges, where);
}

}  // namespace tusk
