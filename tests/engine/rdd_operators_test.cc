// The free functions of RDDs against a sequential model on random data, and what they say to bad
// input. Joins and partitioners are in rdd_partitioning_test.cc.
#include <filesystem>
#include <fstream>
#include <numeric>
#include <set>

#include "tests/engine/rdd_trial.h"

namespace tusk::rdd_trial {
namespace {

using Strings = std::vector<std::string>;
using Numbers = std::vector<int64_t>;

constexpr auto kConcatenate = [](const std::string& a, const std::string& b) { return a + b; };
constexpr auto kKey = [](const Pair& pair) { return pair.first; };

Pairs Sorted(Pairs pairs, bool (*before)(const Pair&, const Pair&)) {
  std::stable_sort(pairs.begin(), pairs.end(), before);
  return pairs;
}
bool KeysUp(const Pair& a, const Pair& b) {
  return a.first < b.first;
}
bool KeysDown(const Pair& a, const Pair& b) {
  return a.first > b.first;
}
bool PairsUp(const Pair& a, const Pair& b) {
  return a < b;
}

Pairs Front(const Pairs& pairs, int count) {
  return {pairs.begin(), pairs.begin() + count};
}
Pairs Both(Pairs a, const Pairs& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}
bool Includes(const Pairs& all, const Pairs& some) {
  return std::ranges::includes(Sorted(all, PairsUp), Sorted(some, PairsUp));
}

template <class T>
int64_t LargestPartition(const Rdd<T>& records) {
  Numbers sizes = *rdd::FirstIndices("Count", records.node(),
                                     mapreduce::DescriptorOf<rdd::CountOp<T>>(), Where::current());
  std::adjacent_difference(sizes.begin(), sizes.end(), sizes.begin());
  return std::ranges::max(sizes);
}

TEST(RddAggregationTest, SumsByKeyAreThoseOfTheModel) {
  ForEachTrial([](Trial& t) {
    std::map<int64_t, std::string> joined;
    std::map<int64_t, std::string> glued;
    std::map<int64_t, int64_t> counts;
    for (const auto& [key, value] : t.left_pairs) {
      joined[key] += "," + value;
      glued[key] += value;
      ++counts[key];
    }
    const auto combined = CombineByKey(
        t.left, Bind(','), [](char comma, const std::string& v) { return comma + v; },
        [](char comma, std::string& sum, const std::string& v) { sum += comma + v; },
        [](char, const std::string& a, const std::string& b) { return a + b; }, 2);
    EXPECT_TRUE(SameInAnyOrder(t.Records(combined), {joined.begin(), joined.end()}));
    EXPECT_TRUE(SameInAnyOrder(t.Records(FoldByKey(t.left, "", kConcatenate)),
                               {glued.begin(), glued.end()}));
    const auto largest = [](const std::string& a, const std::string& b) { return std::max(a, b); };
    Pairs maxima;
    for (const auto& [key, values] : GroupsOf(t.left_pairs))
      maxima.emplace_back(key, std::ranges::max(values));
    EXPECT_TRUE(SameInAnyOrder(t.Records(SaltedReduceByKey(t.left, largest, 2)), maxima));
    for (Pair& pair : maxima) pair.second = largest(pair.second, "\1");
    EXPECT_TRUE(SameInAnyOrder(
        t.Records(AggregateByKey(t.left, std::string("\1"), largest, largest)), maxima));
    EXPECT_TRUE(*CountByKey(t.left) == counts);
    EXPECT_TRUE(*CountByValue(Keys(t.left)) == counts);
  });
}

TEST(RddAggregationTest, TreesOfAnyDepthKeepTheOrder) {
  ForEachTrial([](Trial& t) {
    std::string all;
    for (const Pair& pair : t.right_pairs) all += pair.second;
    const auto values = Values(t.Source(t.right_pairs, 11));
    for (const int depth : {1, 2, 9}) EXPECT_TRUE(*TreeReduce(values, kConcatenate, depth) == all);
    EXPECT_TRUE(*TreeAggregate(values, std::string(), kConcatenate, kConcatenate) == all);
    EXPECT_TRUE(Says(TreeReduce(values, kConcatenate, 0).status(), "Depth must be"));
    EXPECT_TRUE(
        Says(TreeReduce(Values(t.Source({}, 5)), kConcatenate).status(), "empty collection"));
  });
}

TEST(RddSortingTest, SortsAreStableAndInTheOrderOfTheModel) {
  ForEachTrial([](Trial& t) {
    const Pairs up = Sorted(t.left_pairs, KeysUp);
    const Pairs down = Sorted(t.left_pairs, KeysDown);
    EXPECT_TRUE(Same(t.Records(SortByKey(t.left)), up));
    EXPECT_TRUE(Same(t.Records(SortByKey(t.left, false, 5)), down));
    const auto by_value = SortBy(t.left, Bind(-0.5), [](double factor, const Pair& pair) {
      return std::tuple(std::string_view(pair.second), factor * pair.first);
    });
    EXPECT_TRUE(Same(t.Records(by_value), Sorted(down, [](const Pair& a, const Pair& b) {
                       return a.second < b.second;
                     })));
    EXPECT_TRUE(Same(t.Records(SortBy(t.right, kKey, false)), Sorted(t.right_pairs, KeysDown)));
    EXPECT_TRUE(Same(
        t.Records(RepartitionAndSortWithinPartitions(t.left, *RangePartitioning(t.right, 3))), up));
    EXPECT_TRUE(Same(
        t.Records(RepartitionAndSortWithinPartitions(PartitionBy(t.left, 1), 1, false)), down));
    EXPECT_TRUE(Same(*Top(t.left, 30, kKey), Front(down, 30)));
    EXPECT_TRUE(Same(*TakeOrdered(t.right, INT64_MAX), Sorted(t.right_pairs, PairsUp)));
  });
}

TEST(RddSortingTest, RangesAreEvenWhenOnePartitionHoldsAllRecords) {
  Trial t({.mode = mapreduce::JobMode::kMemory});
  const auto lopsided = Union(t.Source(RandomPairs(3, 8000, 1 << 30, 0), 1), t.Source({}, 300));
  EXPECT_LT(LargestPartition(SortByKey(lopsided, true, 8)), 1500);
}

struct Fickle {
  int64_t number = 0;
  bool operator<(const Fickle&) const { return true; }
};

TEST(RddSortingTest, AnOrderThatContradictsTheFieldsIsRefused) {
  Trial t;
  const auto sorted = SortBy(t.left, [](const Pair& pair) { return Fickle{pair.first}; });
  EXPECT_TRUE(Says(sorted.Count().status(), "Comparison method violates its general contract!"));
}

TEST(RddSetTest, SetsAreThoseOfTheModel) {
  ForEachTrial([](Trial& t) {
    const Pairs a = Both(t.left_pairs, Front(t.left_pairs, 300));
    const Pairs b = Both(t.right_pairs, Front(t.left_pairs, 150));
    const auto first = Union(t.left, t.Source(Front(t.left_pairs, 300), 2));
    const auto second = t.Source(b, 2);
    EXPECT_TRUE(Same(t.Records(first), a));
    std::set<Pair> set(a.begin(), a.end());
    EXPECT_TRUE(SameInAnyOrder(t.Records(Distinct(first)), {set.begin(), set.end()}));
    const std::set<Pair> in_b(b.begin(), b.end());
    std::erase_if(set, [&](const Pair& pair) { return !in_b.contains(pair); });
    EXPECT_TRUE(
        SameInAnyOrder(t.Records(Intersection(first, second, 2)), {set.begin(), set.end()}));
    Pairs rest = a;
    std::erase_if(rest, [&](const Pair& pair) { return in_b.contains(pair); });
    EXPECT_TRUE(SameInAnyOrder(t.Records(Subtract(first, second)), rest));
  });
}

TEST(RddPartitionsTest, PartitionsAreJoinedDealtAndPaired) {
  ForEachTrial([](Trial& t) {
    EXPECT_EQ(Coalesce(t.left, 2).partitions(), 2);
    EXPECT_TRUE(Same(t.Records(Coalesce(t.left, 2)), t.left_pairs));
    const auto dealt = Repartition(t.left, 8);
    EXPECT_TRUE(SameInAnyOrder(t.Records(dealt), t.left_pairs));
    EXPECT_LE(LargestPartition(dealt), 250 + 3);
    EXPECT_TRUE(Same(t.Records(Glom(Union(t.Source({}, 1), Coalesce(t.right, 1)))),
                     {Pairs(), t.right_pairs}));
    const auto alike = Union(PartitionBy(t.left, 2), PartitionBy(t.right, 2));
    EXPECT_TRUE(alike.node().IsPartitioned(HashPartitioning(2)));
    EXPECT_TRUE(SameInAnyOrder(t.Records(alike), Both(t.left_pairs, t.right_pairs)));

    EXPECT_TRUE(Same(t.Records(Zip(Keys(t.left), Values(t.left))), t.left_pairs));
    std::vector<std::pair<int64_t, int64_t>> numbered;
    Pairs product;
    for (const auto& [key, value] : t.left_pairs) {
      numbered.emplace_back(key, numbered.size());
      for (const int64_t first : {1, 2, 3}) product.emplace_back(first, value);
    }
    EXPECT_TRUE(Same(t.Records(ZipWithIndex(Keys(t.left))), numbered));
    const auto three = Keys(t.Source({{1, ""}, {2, ""}, {3, ""}}, 2));
    EXPECT_TRUE(SameInAnyOrder(t.Records(Cartesian(three, Values(t.left))), product));
  });
}

// The seeds are fixed, and which positions are taken does not depend on the records.
TEST(RddSamplingTest, SamplesHaveTheirSizeAndSplitsLoseNothing) {
  ForEachTrial([](Trial& t) {
    const Pairs quarter = t.Records(Sample(t.left, false, 0.25, 7));
    EXPECT_NEAR(quarter.size(), 500, 80);
    EXPECT_TRUE(Includes(t.left_pairs, quarter));
    EXPECT_FALSE(Same(t.Records(Sample(t.left, false, 0.25, 8)), quarter));
    EXPECT_NEAR(t.Records(Sample(t.right, true, 2.5, 7)).size(), 2500, 200);
    const auto parts = RandomSplit(t.left, {1, 0, 3}, 7);
    EXPECT_NEAR(*parts[0].Count(), 500, 80);
    EXPECT_EQ(*parts[1].Count(), 0);
    EXPECT_TRUE(SameInAnyOrder(t.Records(Union(parts)), t.left_pairs));
    const Pairs drawn = *TakeSample(t.left, false, 100);
    EXPECT_TRUE(drawn.size() == 100 && Includes(t.left_pairs, drawn));
    EXPECT_TRUE(SameInAnyOrder(*TakeSample(t.right, false, INT64_MAX), t.right_pairs));
    EXPECT_EQ(TakeSample(t.right, true, 3000)->size(), 3000u);
  });
}

TEST(RddActionTest, ActionsReturnWhatTheModelDoes) {
  ForEachTrial([](Trial& t) {
    for (const int count : {0, 5, 1500})
      EXPECT_TRUE(Same(*Take(t.left, count), Front(t.left_pairs, count)));
    EXPECT_TRUE(Same(*Take(t.right, INT64_MAX), t.right_pairs));
    EXPECT_TRUE(*First(Union(t.Source({}, 7), t.left)) == t.left_pairs[0]);
    const int64_t key = t.left_pairs[0].first;
    for (const auto& pairs : {t.left, PartitionBy(t.left, 4), SortByKey(t.left, false)}) {
      t.KillNode();
      EXPECT_TRUE(Same(*Lookup(pairs, key), GroupsOf(t.left_pairs)[key]));
    }
    const Accumulator<int64_t> sum;
    EXPECT_TRUE(ForEach(t.left, Bind(sum), [](const auto& to, const Pair& pair) {
                  to.Add(pair.first);
                }).ok());
    for (const Pair& pair : t.left_pairs) sum.Add(-pair.first);
    EXPECT_EQ(sum.value(), 0);
  });
}

TEST(RddActionTest, TakeAndLookupComputeOnlyWhatTheyNeed) {
  Trial t;
  const Accumulator<int64_t> seen;
  const auto watched = PartitionBy(t.Source(RandomPairs(3, 20'000, 1 << 30, 0), 2), 4)
                           .Filter(Bind(seen), [](const auto& count, const Pair&) {
                             count.Add(1);
                             return true;
                           });
  EXPECT_TRUE(Take(watched, 3).ok());
  EXPECT_EQ(seen.value(), int64_t{kBatchRecords});
  EXPECT_TRUE(Lookup(watched, 5).ok());
  EXPECT_LT(seen.value(), 8000);
}

TEST(RddStatisticsTest, FiguresAreThoseOfTheModel) {
  ForEachTrial([](Trial& t) {
    double sum = 0;
    double squares = 0;
    Numbers counts(2);
    for (const auto& [key, value] : t.left_pairs) {
      sum += key;
      squares += key * key;
      if (key >= -100 && key <= 50) ++counts[key >= 0];
    }
    const StatCounter stats = *Stats(Keys(t.left));
    const Pairs up = Sorted(t.left_pairs, KeysUp);
    EXPECT_TRUE(stats.count == 2000 && stats.sum == sum && stats.min == up.front().first &&
                stats.max == up.back().first);
    EXPECT_NEAR(stats.mean, sum / 2000, 1e-6);
    EXPECT_NEAR(stats.SampleVariance(), (squares - sum * sum / 2000) / 1999, 1e-4);
    EXPECT_TRUE(Same(Histogram(Keys(t.left), {-100, 0, 50})->counts, counts));
    const int64_t low = std::ranges::count_if(
        up, [&](const Pair& p) { return 2 * p.first < stats.min + stats.max; });
    EXPECT_TRUE(Same(Histogram(Keys(t.left), 2)->counts, {low, 2000 - low}));
  });
}

TEST(RddSaltingTest, ASaltedJoinIsTheJoinWithItsHotKeySpread) {
  ForEachTrial([](Trial& t) {
    const Pairs skewed = Both(t.left_pairs, Pairs(5000, {9000, "hot"}));
    const Pairs other = Both(t.right_pairs, {{9000, "a"}, {9000, "b"}});
    std::vector<std::pair<int64_t, std::pair<std::string, std::string>>> model;
    Groups partners = GroupsOf(other);
    for (const auto& [key, v] : skewed) {
      for (const std::string& w : partners[key]) model.push_back({key, {v, w}});
    }
    const auto joined = SaltedJoin(t.Source(skewed, 4), t.Source(other, 2));
    EXPECT_TRUE(SameInAnyOrder(t.Records(joined), model));
    EXPECT_LT(LargestPartition(joined), 5000);
  });
}

TEST(RddPipeTest, LinesGoThroughAProgram) {
  ForEachTrial([](Trial& t) {
    Strings lines;
    for (const Pair& pair : t.left_pairs) lines.push_back("x " + std::to_string(pair.first));
    const auto piped = Pipe(Keys(t.left), "awk '{ print ENVIRON[\"MARK\"], $0 }'", {{"MARK", "x"}});
    EXPECT_TRUE(Same(t.Records(piped), lines));
  });
  Trial t;
  const auto error = [&](const char* command) {
    return Pipe(Keys(t.left), command).Count().status();
  };
  EXPECT_TRUE(Says(error("sh -c 'echo oh no >&2; exit 3'"), "oh no"));
  EXPECT_TRUE(Says(error("/no/such/program"), "Cannot run program"));
  EXPECT_TRUE(Says(error(" "), "Pipe at rdd_operators_test.cc:"));
  EXPECT_TRUE(Same(*Take(Pipe(Keys(t.left), "yes"), 2), {"y", "y"}));
}

TEST(RddFileTest, WhatIsSavedIsReadAgain) {
  ForEachTrial([](Trial& t) {
    const std::string folder = t.local.directory();
    ASSERT_TRUE(SaveAsObjectFile(t.left, folder + "/objects").ok());
    EXPECT_TRUE(Same(t.Records(ObjectFile<Pair>(t.session, folder + "/objects", 7)), t.left_pairs));
    ASSERT_TRUE(SaveAsSequenceFile(t.left, folder + "/pairs").ok());
    EXPECT_TRUE(Same(t.Records(SequenceFile<int64_t, std::string>(t.session, folder + "/pairs", 7)),
                     t.left_pairs));
    const auto sorted = SortByKey(t.left);
    const auto kept = Checkpoint(sorted, folder + "/checkpoint");
    EXPECT_EQ(std::ranges::count(kept.ToDebugString(), '\n'), 1);
    EXPECT_TRUE(kept.node().IsPartitioned(sorted.partitioning()));
    EXPECT_TRUE(Same(t.Records(kept), Sorted(t.left_pairs, KeysUp)));

    std::filesystem::create_directory(folder + "/texts");
    std::vector<std::pair<std::string, std::string>> texts;
    for (int i = 10; i < 50; ++i) {
      texts.emplace_back(folder + "/texts/" + std::to_string(i), t.left_pairs[i].second);
      std::ofstream(texts.back().first) << texts.back().second;
    }
    EXPECT_TRUE(Same(t.Records(WholeTextFiles(t.session, folder + "/texts", 3)), texts));
  });
}

TEST(RddFileTest, FilesOfAnotherTypeOrWithACorruptBlockAreNamed) {
  const std::string compress = "mapreduce.output.fileoutputformat.compress";
  Trial t({.options = {{compress, "true"}, {compress + ".type", "BLOCK"}}});
  const std::string path = t.local.directory() + "/objects";
  ASSERT_TRUE(SaveAsObjectFile(t.left, path).ok());
  EXPECT_EQ(*ObjectFile<Pair>(t.session, path).Count(), 2000);
  EXPECT_TRUE(Says(Checkpoint(t.left, path).Count().status(), "already exists"));
  EXPECT_TRUE(Says(ObjectFile<int64_t>(t.session, path).Count().status(), ", not of long"));
  EXPECT_TRUE(Says(SequenceFile<int64_t, std::string>(t.session, path).Count().status(),
                   "wrong key class"));
  std::fstream(path + "/part-00001").seekp(-200, std::ios::end) << std::string(100, 'x');
  EXPECT_TRUE(Says(ObjectFile<Pair>(t.session, path).Count().status(), "part-00001"));
}

TEST(RddBadInputTest, AllKeysEqual) {
  Trial t({.mode = mapreduce::JobMode::kMemory, .memory_bytes = 400'000});
  const Pairs pairs = RandomPairs(3, 20'000, 1, 200);
  const auto equal = t.Source(pairs, 3);
  EXPECT_TRUE(Same(t.Records(SortByKey(equal, false, 4)), pairs));
  EXPECT_TRUE(Same(Histogram(Keys(equal), 5)->counts, {20'000}));
  EXPECT_EQ(CountByKey(equal)->at(0), 20'000);
  EXPECT_TRUE(Says(Glom(equal).Count().status(), "use more partitions"));
}

TEST(RddBadInputTest, TenThousandFilesAndPartitions) {
  Trial t({.mode = mapreduce::JobMode::kMemory});
  const std::string folder = t.local.directory() + "/tiny/";
  std::filesystem::create_directory(folder);
  std::ofstream(folder + "0") << "x";
  for (int i = 1; i < 10'000; ++i)
    std::filesystem::create_hard_link(folder + "0", folder + std::to_string(i));
  const auto files = WholeTextFiles(t.session, folder, 8);
  EXPECT_EQ(files.partitions(), 8);
  EXPECT_EQ(*files.Count(), 10'000);
  const auto many = SortByKey(t.left, true, 10'000);
  EXPECT_TRUE(Same(t.Records(Repartition(many, 1)), Sorted(t.left_pairs, KeysUp)));
}

TEST(RddBadInputTest, ArgumentsThatMakeNoSenseGetSparksMessages) {
  Trial t;
  const auto error = [](const Rdd<Pair>& pairs) { return pairs.Count().status(); };
  EXPECT_TRUE(Says(error(Coalesce(t.left, 0)), "Number of partitions (0) must be positive."));
  EXPECT_TRUE(Says(error(Repartition(t.left, -1)), "Number of partitions (-1) must be positive."));
  EXPECT_TRUE(
      Says(error(Zip(Keys(t.left), Values(t.right))), "unequal numbers of partitions: List(3, 4)"));
  for (const int count : {10, 3000}) {
    EXPECT_TRUE(Says(error(Zip(Keys(t.left), Values(t.Source(Pairs(count), 3)))),
                     "same number of elements"));
  }
  EXPECT_TRUE(Says(error(Sample(t.left, false, 1.5)), "(1.5) must be on interval [0, 1]"));
  EXPECT_TRUE(Says(error(RandomSplit(t.left, {0, 0})[0]), "Sum of weights must be positive"));
  EXPECT_TRUE(Says(First(t.Source({}, 2)).status(), "empty collection"));
  EXPECT_TRUE(Says(Histogram(Keys(t.Source({}, 2)), 3).status(), "either an empty RDD"));
  EXPECT_TRUE(Says(Histogram(Keys(t.left), {2, 1}).status(), "should be sorted"));
  const auto missing = ObjectFile<Pair>(t.session, "/no/such/file");
  for (const auto& pairs : {SortByKey(missing), Union(t.left, missing), Subtract(t.left, missing),
                            Cartesian(Keys(t.left), Values(missing)), Coalesce(missing, 1)}) {
    EXPECT_TRUE(Says(Take(pairs, 1).status(), "Input path does not exist"));
  }
}

}  // namespace
}  // namespace tusk::rdd_trial
