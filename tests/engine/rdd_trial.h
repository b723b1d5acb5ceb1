// What the tests of RDD operators share: random pairs, and engines on which things go wrong.
#pragma once

#include <gtest/gtest.h>
#include <tusk/rdd_operators.h>

#include <algorithm>
#include <functional>
#include <map>

#include "tests/engine/local_engine.h"

namespace tusk::rdd_trial {

using Pair = std::pair<int64_t, std::string>;
using Pairs = std::vector<Pair>;
using Groups = std::map<int64_t, std::vector<std::string>>;

// Keys lie around zero; values are any bytes, `value_bytes` on average.
Pairs RandomPairs(uint64_t seed, int count, int keys, int value_bytes);
Groups GroupsOf(const Pairs& pairs);
// Counts the shuffles in a ToDebugString.
int ShufflesIn(const std::string& lineage);

class Trial {
 public:
  explicit Trial(const mapreduce::LocalEngineOptions& options = {}, bool troubled = false);

  // In a troubled trial, tasks that read this fail at first.
  Rdd<Pair> Source(const Pairs& pairs, int partitions);

  // In a troubled trial, the records are computed once more while a node is killed; both results
  // must be the same.
  template <class T>
  std::vector<Owned<T>> Records(const Rdd<T>& records) {
    auto decoded = rdd::DecodeRecords<Owned<T>>(
        Run(records.node(), mapreduce::DescriptorOf<rdd::CollectOp<T>>()));
    if (decoded.ok()) return std::move(decoded).value();
    ADD_FAILURE() << decoded.status().message();
    return {};
  }

  // Replaces the oldest runner and its node by new ones.
  void KillNode();
  // Returns a counter of the engine's own group, for the last call of Records.
  int64_t Counter(std::string_view name) const;

  mapreduce::LocalEngine local;
  Session session;
  // Random input: `left` is ten times the memory of a runner in the trials that are short of it.
  Pairs left_pairs;
  Pairs right_pairs;
  Rdd<Pair> left;
  Rdd<Pair> right;

 private:
  StatusOr<std::vector<std::string>> Run(const rdd::NodeHandle& node,
                                         const mapreduce::OpDescriptor* sink);

  const bool troubled_;
  int killed_ = 0;
  mapreduce::Counters counters_;
};

// Runs `test` in both modes, each once in peace and once troubled and short of memory.
void ForEachTrial(const std::function<void(Trial&)>& test);

// Compares records in their encoded form, so that it is compiled once for all types.
testing::AssertionResult SameBytes(std::vector<std::string> found,
                                   std::vector<std::string> expected, bool in_order);

template <class Records>
std::vector<std::string> EachEncoded(const Records& records) {
  std::vector<std::string> encoded;
  for (const auto& record : records) encoded.push_back(Encoded(record));
  return encoded;
}
template <class T>
testing::AssertionResult Same(const std::vector<T>& found, const std::vector<T>& expected) {
  return SameBytes(EachEncoded(found), EachEncoded(expected), true);
}
template <class T>
testing::AssertionResult SameInAnyOrder(const std::vector<T>& found,
                                        const std::vector<T>& expected) {
  return SameBytes(EachEncoded(found), EachEncoded(expected), false);
}

// Succeeds if `status` is an error whose message has `text` in it.
testing::AssertionResult Says(const Status& status, const std::string& text);

}  // namespace tusk::rdd_trial
