#include "tests/engine/rdd_trial.h"

#include <thread>

#include "common/base/check.h"
#include "common/base/random.h"
#include "common/testing/test_seed.h"

namespace tusk::rdd_trial {
namespace {

using mapreduce::JobMode;

// Passes its input on, and then fails the first attempt of every third task. By then the operators
// behind it have done most of their work.
struct FailsAtFirst final : rdd::TaskOperator {
  static constexpr const char* kKind = "FailsAtFirst";
  using In = void;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader&) { return rdd::MakeOperator<FailsAtFirst>(); }

  Status RunTask(rdd::TaskContext& task, rdd::Inputs& inputs) override {
    RETURN_IF_ERROR(inputs.Produce(0, next()));
    const bool fails = task.attempt().attempt == 0 && task.attempt().partition % 3 == 1;
    return fails ? AbortedError("failed by the test") : Status::Ok();
  }
};

rdd::NodeHandle Failing(const rdd::NodeHandle& node) {
  return rdd::AddNarrow(node, mapreduce::DescriptorOf<FailsAtFirst>(), {}, Where::current());
}

Session Started(mapreduce::LocalEngine& local) {
  CHECK(local.Start().ok());
  return Session(std::shared_ptr<mapreduce::Engine>(&local.engine(), [](mapreduce::Engine*) {}),
                 {});
}

}  // namespace

Pairs RandomPairs(uint64_t seed, int count, int keys, int value_bytes) {
  static const uint64_t test_seed = TestSeed();
  Random random(test_seed + seed);
  Pairs pairs;
  for (int i = 0; i < count; ++i) {
    std::string value(random.Below(2 * value_bytes + 1), static_cast<char>(random.Next()));
    if (!value.empty()) value[0] = static_cast<char>(random.Below(3));
    pairs.emplace_back(static_cast<int64_t>(random.Below(keys)) - keys / 2, std::move(value));
  }
  return pairs;
}

Groups GroupsOf(const Pairs& pairs) {
  Groups groups;
  for (const auto& [key, value] : pairs) groups[key].push_back(value);
  return groups;
}

int ShufflesIn(const std::string& lineage) {
  return static_cast<int>(std::ranges::count(lineage, '+'));
}

Trial::Trial(const mapreduce::LocalEngineOptions& options, bool troubled)
    : local(options), session(Started(local)), troubled_(troubled) {
  // Buffers take a megabyte whatever the ledger says, so partitions must be larger to spill.
  left_pairs = RandomPairs(1, 2000, 1000, troubled ? 2000 : 8);
  right_pairs = RandomPairs(2, 1000, 1500, 8);
  left = Source(left_pairs, 3);
  right = Source(right_pairs, 4);
}

Rdd<Pair> Trial::Source(const Pairs& pairs, int partitions) {
  const auto source = session.Parallelize(pairs, partitions);
  return troubled_ ? Rdd<Pair>(Failing(source.node())) : source;
}

void Trial::KillNode() {
  local.KillNode(killed_++);
  CHECK(local.AddRunner().ok());
}

int64_t Trial::Counter(std::string_view name) const {
  return counters_.Get(mapreduce::counter::kTuskGroup, name);
}

StatusOr<std::vector<std::string>> Trial::Run(const rdd::NodeHandle& node,
                                              const mapreduce::OpDescriptor* sink) {
  const auto run = [sink](const rdd::NodeHandle& of) {
    return rdd::RunAction(of, sink, {}, "Collect", Where::current());
  };
  ASSIGN_OR_RETURN(mapreduce::JobResult first, run(troubled_ ? Failing(node) : node));
  counters_ = first.counters;
  if (troubled_) {
    const std::jthread killer([this] { KillNode(); });
    ASSIGN_OR_RETURN(const mapreduce::JobResult again, run(node));
    if (again.results != first.results) return InternalError("a lost node changed the result");
  }
  return std::move(first.results);
}

void ForEachTrial(const std::function<void(Trial&)>& test) {
  for (const JobMode mode : {JobMode::kDisk, JobMode::kMemory}) {
    for (const bool troubled : {false, true}) {
      // Each node that is killed may cost a task that many jobs share one more attempt.
      Trial trial({.runners = 2,
                   .mode = mode,
                   .memory_bytes = troubled ? 400'000 : 64 << 20,
                   .map_attempts = 20,
                   .reduce_attempts = 20},
                  troubled);
      SCOPED_TRACE(trial.local.Describe());
      test(trial);
    }
  }
}

testing::AssertionResult SameBytes(std::vector<std::string> found,
                                   std::vector<std::string> expected, bool in_order) {
  if (!in_order) {
    std::sort(found.begin(), found.end());
    std::sort(expected.begin(), expected.end());
  }
  if (found == expected) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "found " << found.size() << " records and expected "
                                     << expected.size() << "; the first that differs is number "
                                     << std::ranges::mismatch(found, expected).in1 - found.begin();
}

testing::AssertionResult Says(const Status& status, const std::string& text) {
  if (status.message().find(text) != std::string::npos) return testing::AssertionSuccess();
  return testing::AssertionFailure() << status.ToString();
}

}  // namespace tusk::rdd_trial
