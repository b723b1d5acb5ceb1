// Shows each cure for skew beside none: tusk bench skew, or tusk job run skew RECORDS PARTITIONS
#include <tusk/rdd_operators.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <numeric>
#include <random>

namespace {

using Pair = std::pair<int64_t, int64_t>;
using Pairs = tusk::Rdd<Pair>;

constexpr int64_t kKeys = 100'000;

enum class Shape { kMostlySmall, kOnePerPartition, kOneHotKey, kEachOnce };

struct Input {
  Shape shape;
  int64_t records;
  int partitions;

  int64_t Key(int64_t index, double chance) const {
    if (shape == Shape::kMostlySmall) return static_cast<int64_t>(chance * chance * chance * kKeys);
    if (shape == Shape::kOnePerPartition) return static_cast<int64_t>(chance * partitions);
    return shape == Shape::kOneHotKey && chance < 0.8 ? 0 : index % kKeys;
  }
};

// Returns the records already cached, so that making them is no part of any time.
tusk::StatusOr<Pairs> Generate(tusk::Session& session, const Input& input) {
  std::vector<int> parts(input.partitions);
  std::iota(parts.begin(), parts.end(), 0);
  const auto fill = [](const Input& in, int part, tusk::Emitter<Pair>& out) {
    std::mt19937_64 random(part);
    for (int64_t i = part; i < in.records; i += in.partitions) {
      out.Emit({in.Key(i, std::generate_canonical<double, 53>(random)), i % 1000});
    }
  };
  const Pairs pairs =
      session.Parallelize(parts, input.partitions).FlatMap<Pair>(tusk::Bind(input), fill).Cache();
  RETURN_IF_ERROR(pairs.Count().status());
  return pairs;
}

struct Way {
  const char* name;
  std::function<Pairs(const Pairs& input)> describe;
};

// Prints the line of one way, and returns a checksum of its result that does not mind order.
tusk::StatusOr<uint64_t> Run(tusk::Session& session, const Way& way, const Pairs& input) {
  const auto began = std::chrono::steady_clock::now();
  const tusk::Accumulator<uint64_t> checksum;
  const auto add = [](const auto& sum, const Pair& pair) {
    sum.Add((pair.first * uint64_t{0x9E3779B97F4A7C15} + 1) * (pair.second + 1));
    return false;
  };
  ASSIGN_OR_RETURN(const auto stages,
                   tusk::MeasureStages(way.describe(input).Filter(tusk::Bind(checksum), add)));
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  std::vector<double> megabytes(input.partitions());
  for (const auto& stage : stages) {
    for (size_t p = 0; p < stage.shuffle_partition_bytes.size(); ++p) {
      megabytes[p] += static_cast<double>(stage.shuffle_partition_bytes[p]) / (1 << 20);
    }
  }
  const double all = std::accumulate(megabytes.begin(), megabytes.end(), 0.0);
  const double largest = std::ranges::max(megabytes);
  char line[160];
  std::snprintf(line, sizeof(line), "  %-34s %7.2f s %9.1f MB %9.1f MB %10.1f\n", way.name,
                took.count(), all, largest, largest * input.partitions() / all);
  session.Print(line);
  return checksum.value();
}

tusk::Status Compare(tusk::Session& session, const std::string& title, const Input& input,
                     std::initializer_list<Way> ways) {
  session.Print(title + "\n");
  ASSIGN_OR_RETURN(const Pairs pairs, Generate(session, input));
  std::optional<uint64_t> expected;
  for (const Way& way : ways) {
    ASSIGN_OR_RETURN(const uint64_t checksum, Run(session, way, pairs));
    if (expected.value_or(checksum) != checksum) {
      return tusk::InternalError(std::string(way.name) + " gives another result");
    }
    expected = checksum;
  }
  return tusk::Status::Ok();
}

Pairs SortInEqualRanges(const Pairs& pairs) {
  const auto range = [](int64_t key, int partitions) { return key * partitions / kKeys; };
  return tusk::RepartitionAndSortWithinPartitions(
      pairs, tusk::CustomPartitioning<int64_t>(pairs.partitions(), range));
}

Pairs SumOfGroups(const Pairs& pairs, const tusk::Partitioning& to = {}) {
  return tusk::GroupByKey(pairs, to).MapValues([](const std::vector<int64_t>& values) {
    return std::accumulate(values.begin(), values.end(), int64_t{0});
  });
}

Pairs Products(const tusk::Rdd<std::pair<int64_t, Pair>>& joined) {
  return joined.MapValues([](const Pair& both) { return both.first * both.second; });
}

tusk::Status CompareAll(tusk::Session& session, int64_t records, int partitions) {
  ASSIGN_OR_RETURN(const Pairs prices, Generate(session, {Shape::kEachOnce, kKeys, partitions}));
  const auto by_key =
      tusk::CustomPartitioning<int64_t>(partitions, [](int64_t key, int) { return key; });
  session.Print(std::string(42, ' ') + "time     shuffled      largest  over mean\n");
  RETURN_IF_ERROR(Compare(
      session, "Sort, where most keys are small", {Shape::kMostlySmall, records, partitions},
      {{"no cure: ranges of equal width", SortInEqualRanges},
       {"ranges from a sample", [](const Pairs& in) { return tusk::SortByKey(in); }}}));
  RETURN_IF_ERROR(Compare(
      session, "Groups of as many keys as there are partitions",
      {Shape::kOnePerPartition, records, partitions},
      {{"no cure: hash of the key", [](const Pairs& in) { return SumOfGroups(in); }},
       {"a partitioner of one's own", [&](const Pairs& in) { return SumOfGroups(in, by_key); }}}));
  const Input hot{Shape::kOneHotKey, records, partitions};
  RETURN_IF_ERROR(
      Compare(session, "Sums, where one key has 80 % of the records", hot,
              {{"no cure: GroupByKey", [](const Pairs& in) { return SumOfGroups(in); }},
               {"ReduceByKey", [](const Pairs& in) { return in.ReduceByKey(std::plus<>()); }},
               {"SaltedReduceByKey",
                [](const Pairs& in) { return tusk::SaltedReduceByKey(in, std::plus<>()); }}}));
  RETURN_IF_ERROR(Compare(
      session, "Join, where one key has 80 % of the records", hot,
      {{"no cure: Join", [&](const Pairs& in) { return Products(in.Join(prices)); }},
       {"SaltedJoin", [&](const Pairs& in) { return Products(tusk::SaltedJoin(in, prices)); }}}));
  session.Print(
      "\nAll results agree. \"largest\" is what the shuffles brought to the fullest partition.\n"
      "A stage takes as long as its fullest partition, but an even one is faster only where cores\n"
      "would have stood idle; samples and salts cost time of their own.\n");
  return tusk::Status::Ok();
}

}  // namespace

int main(int argc, char** argv) {
  auto session = tusk::Session::Open(argc, argv);
  const auto& args = session.args();
  const int64_t records = args.size() == 2 ? std::atoll(args[0].c_str()) : 0;
  const int64_t partitions = args.size() == 2 ? std::atoll(args[1].c_str()) : 0;
  if (records < 1 || partitions < 2 || partitions > 1000) {
    return session.Finish(
        tusk::InvalidArgumentError("Usage: skew <records> <partitions, 2 to 1000>"));
  }
  return session.Finish(CompareAll(session, records, static_cast<int>(partitions)));
}
