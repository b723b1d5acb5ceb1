// Which seeds a simulator's test runs, and what they come to.
#pragma once

#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "common/fault/fault_point.h"
#include "common/testing/slowdown.h"
#include "common/testing/test_seed.h"
#include "tests/sim/sim_run.h"

namespace tusk::sim {

// `kRun`: RunSeed or RunClusterSeed.
template <RunResult (*kRun)(uint64_t seed, bool tell)>
class SeedsTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    if (std::getenv("TUSK_SIM_SEED") == nullptr) spdlog::set_level(spdlog::level::off);
  }

  // Runs the first 15 seeds, and up to 150 until each path has been taken; with TUSK_DEEP fresh ones
  // for `deep`; with TUSK_SIM_SEED that one alone, which tells its story.
  // Each violation is a failure, and so is a path that no seed has taken.
  static void RunSeeds(Duration deep) {
    if (const char* const only = std::getenv("TUSK_SIM_SEED"); only != nullptr) {
      EXPECT_TRUE(kRun(std::strtoull(only, nullptr, 10), true).violations.empty());
      return;
    }
    const bool fresh = std::getenv("TUSK_DEEP") != nullptr && Slowdown() == 1;
    const TimePoint end = Clock::Real()->Now() + deep;
    RunResult sum;
    int failed = 0;
    for (uint64_t seed = fresh ? TestSeed() : 1; failed < 5; ++seed) {
      const bool took_all_paths =
          std::ranges::all_of(sum.counts, [](const auto& path) { return path.second > 0; });
      const uint64_t last_seed = took_all_paths ? 15 : 150;
      if (fresh ? Clock::Real()->Now() > end : seed > last_seed) break;
      const RunResult result = kRun(seed, false);
      if (!result.violations.empty()) {
        ++failed;
        ADD_FAILURE() << "TUSK_SIM_SEED=" << seed << ": " << result.violations.front();
      }
      ++sum.counts["seeds"];
      for (const auto& [what, count] : result.counts) sum.counts[what] += count;
      sum.longest_stop = std::max(sum.longest_stop, result.longest_stop);
    }
    for (const auto& [what, count] : sum.counts) {
      std::printf("%9lld %s\n", static_cast<long long>(count), what.c_str());
      EXPECT_GT(count, 0) << what;
    }
    std::printf("%9lld ms: the longest pause of writing while one journal failed\n",
                static_cast<long long>(ToMillis(sum.longest_stop)));
  }

  // The first violation that a planted bug causes within 2,000 seeds, or nothing. A bug that does harm
  // of several kinds shows any of them first, so `kind` may name words that the violation has to have.
  static std::string FirstViolation(const std::string& bug, const std::string& kind = "") {
    const ScopedFault planted(bug, Fault::Error());
    for (uint64_t seed = 1; seed <= 2000; ++seed) {
      const RunResult result = kRun(seed, false);
      if (result.violations.empty() || result.violations.front().find(kind) == std::string::npos) {
        continue;
      }
      std::printf("%s: seed %llu: %s\n", bug.c_str(), static_cast<unsigned long long>(seed),
                  result.violations.front().c_str());
      return result.violations.front();
    }
    return "";
  }
};

}  // namespace tusk::sim
