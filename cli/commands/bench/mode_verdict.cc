#include "cli/commands/bench/mode_verdict.h"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>
#include <optional>

#include "common/base/quantity.h"

namespace tusk::cli {
namespace {

constexpr double kLargeFactor = 2;
// A smaller difference that has no measured cause counts only after so many rounds.
constexpr size_t kRoundsWithoutCause = 6;
// One run may have stalled, so a single round shows only a gain whose cause was measured.
constexpr size_t kFewestRounds = 2;
// Where memory saves the disks no work, the times need only rule out this gain.
constexpr double kImplausibleGain = 1.5;
constexpr size_t kMostRounds = 40;
// Two rounds are enough for a clear verdict only if a third would keep the user waiting.
constexpr double kLongRoundSeconds = 10;

std::string Versus(double first, double second) {
  return SecondsText(first) + " against " + SecondsText(second);
}

// The seconds of all iterations but the first.
double LaterSeconds(const ModeFigures& run) {
  return std::accumulate(run.iterations.begin(), run.iterations.end(), 0.0) - run.FirstIteration();
}

bool HasSmallShuffle(const ModeFigures& run) {
  return run.spilled * 5 < run.dfs_read;
}

// Whether the range shows that the second way is the faster one. Without a measured cause, the range
// must be further from 1, or narrow.
bool IsClearGain(double gain, const GainRange& range, bool has_cause) {
  if (gain < kSameFactor || range.low <= 1) return false;
  return has_cause || range.low > kSameFactor || range.high < kChanceFactor;
}

// The seconds of waiting that memory saves, as far as the disks have less work. The waiting alone may
// also differ because the tasks were placed otherwise.
double SavedDiskSeconds(const ModeFigures& disk, const ModeFigures& memory) {
  return std::min(disk.disks.waiting_seconds - memory.disks.waiting_seconds,
                  disk.disks.expected_seconds - memory.disks.expected_seconds);
}

bool SavesDisksNoWork(const ModeFigures& disk, const ModeFigures& memory) {
  return disk.carried_bytes.has_value() && disk.DiskBytes() <= memory.DiskBytes() * 21 / 20 &&
         SavedDiskSeconds(disk, memory) < memory.wall_seconds / 20;
}

// Whether the disks alone promise a gain, which a busy machine may hide in the total time.
bool SavesMuchWaiting(const ModeFigures& disk, const ModeFigures& memory) {
  return disk.CarriesMoreThan(memory) &&
         SavedDiskSeconds(disk, memory) > (kSameFactor - 1) * memory.wall_seconds;
}

// Whether the runs show that the modes are about equally fast.
bool ShowsNoGain(const ModeFigures& disk, const ModeFigures& memory, const ModeVerdict& verdict) {
  const size_t needed = SavesMuchWaiting(disk, memory) ? kRoundsWithoutCause : kFewestRounds;
  if (disk.run_seconds.size() < needed) return false;
  if (verdict.gain < 1 / kChanceFactor) return false;  // That is a loss, or a run has stalled.
  const GainRange& range = verdict.range;
  if (verdict.gain < kSameFactor && range.high < kChanceFactor) return true;
  return SavesDisksNoWork(disk, memory) && range.low <= 1 && range.high < kImplausibleGain;
}

// Returns a reason if memory mode had to use the disks too, or to compute again what it had cached.
std::optional<std::string> DidNotFit(const ModeFigures& disk, const ModeFigures& memory) {
  if (memory.CacheOverflowedUnlike(disk)) {
    return "The cache did not fit into memory: " + CountText(memory.cache_misses) + " of " +
           CountText(memory.cache_hits + memory.cache_misses) +
           " partitions had to be read and parsed.";
  }
  const int64_t written = memory.WrittenToLocalDisks();
  if (written == 0 || written * 2 < disk.WrittenToLocalDisks()) return std::nullopt;
  const std::string fact = "Memory mode wrote " + BytesText(written) + " to the disks too: ";
  if (memory.cache_written == 0) return fact + "the shuffle did not fit into memory.";
  return fact + "the cache did not fit into memory, or its storage level asks for the disk.";
}

std::string NoSingleCause(const ModeFigures& slow, const ModeFigures& fast) {
  std::string sentence = "No single cause that was measured explains most of it.";
  const auto worst = std::ranges::max_element(slow.phases, {}, [&](const auto& phase) {
    return phase.seconds - fast.PhaseSeconds(phase.name);
  });
  if (worst == slow.phases.end()) return sentence;
  return sentence + " The largest gap is in '" + worst->name +
         "': " + Versus(worst->seconds, fast.PhaseSeconds(worst->name)) + ".";
}

std::optional<std::string> WhyMemoryWon(const ModeFigures& disk, const ModeFigures& memory) {
  const double half = (disk.wall_seconds - memory.wall_seconds) / 2;
  const bool by_iterations = LaterSeconds(disk) - LaterSeconds(memory) > half;
  const bool by_disks = SavedDiskSeconds(disk, memory) > half;
  const std::string waiting = "Waiting for the disks takes " +
                              Versus(disk.disks.waiting_seconds, memory.disks.waiting_seconds) +
                              ".";
  if (by_iterations && disk.program != memory.program && disk.dfs_read > memory.dfs_read * 3 / 2) {
    return "MapReduce reads and parses the input in all " + std::to_string(disk.iterations.size()) +
           " iterations; the RDD caches it. A later iteration takes " +
           Versus(disk.LaterIteration(), memory.LaterIteration()) + ".";
  }
  if ((by_iterations || by_disks) && disk.cache_read - memory.cache_read > 2 * disk.spilled) {
    return "Disk mode reads " + BytesText(disk.cache_read) + " of its cache back from files.";
  }
  if (disk.spilled > memory.spilled) {
    const std::string cause = "Disk mode writes the shuffle (" + BytesText(disk.spilled) +
                              ") to files and reads it back. ";
    if (by_disks) {
      return cause + (HasSmallShuffle(disk) ? "Each file costs a seek. " : "") + waiting;
    }
    if (!HasSmallShuffle(disk) && disk.CpuSeconds() - memory.CpuSeconds() > half) {
      return cause + "Its tasks compute for " + Versus(disk.CpuSeconds(), memory.CpuSeconds()) +
             ".";
    }
  }
  if (by_disks && disk.CarriesMoreThan(memory)) {
    return "Disk mode keeps in files what memory mode keeps in memory. " + waiting;
  }
  return std::nullopt;
}

std::string WhyNeitherWon(const ModeFigures& disk, const ModeFigures& memory) {
  if (const auto reason = DidNotFit(disk, memory)) return *reason;
  if (disk.iterations.size() == 1) return "With one iteration, nothing is read a second time.";
  if (disk.WrittenToLocalDisks() == 0 && !disk.CarriesMoreThan(memory)) {
    if (!disk.HasAllCounters()) {
      return disk.HasDiskBytes()
                 ? "The disks carry about as much in either mode."
                 : "No cause is known, since the counters miss the work of queries.";
    }
    return std::string(
               "Nothing is cached or shuffled on the workers, so both modes read the input") +
           (disk.iterations.empty() ? " alike." : " again each time.");
  }
  if (disk.iterations.empty() && disk.spilled > 0 && HasSmallShuffle(disk)) {
    return "Both modes read the input once, and the shuffle (" + BytesText(disk.spilled) +
           ") is small, so memory has little to save.";
  }
  if (disk.StartSeconds() > disk.wall_seconds / 2) {
    return "Starting the program takes " + PercentText(disk.StartSeconds() / disk.wall_seconds) +
           " of the time in either mode. Try a larger input.";
  }
  if (!disk.iterations.empty()) {
    return "A later iteration takes " + Versus(disk.LaterIteration(), memory.LaterIteration()) +
           " in memory, which makes no clear difference to the whole run.";
  }
  const std::string shuffle = "shuffle (" + BytesText(disk.spilled) + ")";
  if (disk.spilled == 0) return "The cache is used too seldom to make a difference.";
  if (disk.disks.count == 0) {
    return "The " + shuffle +
           " costs little here: files that were just written are still in the system's page cache, "
           "in memory.";
  }
  return "With the " + shuffle + " on it, the busiest disk works " +
         Versus(disk.disks.busiest_seconds, memory.disks.busiest_seconds) +
         ", but this barely affects the total time.";
}

// Names a winner if `verdict` has a gain and a range that show one.
void LookForWinner(const ModeFigures& disk, const ModeFigures& memory, ModeVerdict* verdict) {
  const bool memory_ahead = verdict->gain > 1;
  const ModeFigures& slow = memory_ahead ? disk : memory;
  const ModeFigures& fast = memory_ahead ? memory : disk;
  const double factor = slow.wall_seconds / fast.wall_seconds;
  const auto cause = memory_ahead ? WhyMemoryWon(disk, memory) : DidNotFit(disk, memory);
  const GainRange& range = verdict->range;
  const GainRange of_fast = memory_ahead ? range : GainRange{1 / range.high, 1 / range.low};
  if (!IsClearGain(factor, of_fast, cause.has_value())) return;
  const bool by_start =
      slow.StartSeconds() - fast.StartSeconds() > (slow.wall_seconds - fast.wall_seconds) / 2;
  verdict->reason = by_start ? "Most of the difference is in starting the program: " +
                                   Versus(slow.StartSeconds(), fast.StartSeconds()) + "."
                             : cause.value_or(NoSingleCause(slow, fast));
  const bool is_doubtful = by_start || (!cause.has_value() && factor < kLargeFactor);
  const bool is_explained_gain = memory_ahead && cause.has_value();
  const size_t rounds = disk.run_seconds.size();
  if ((is_doubtful && rounds < kRoundsWithoutCause) ||
      (!is_explained_gain && rounds < kFewestRounds)) {
    verdict->reason += " So few runs cannot tell that from chance.";
    return;
  }
  verdict->kind = memory_ahead ? ModeVerdict::Kind::kGain : ModeVerdict::Kind::kLoss;
  verdict->headline = memory_ahead ? "memory is " + TimesText(factor) + " as fast"
                                   : "memory loses: it takes " + TimesText(factor) + " as long";
}

}  // namespace

const char* ModeVerdict::KindName() const {
  switch (kind) {
    case Kind::kGain:
      return "gain";
    case Kind::kNoGain:
      return "no gain";
    case Kind::kLoss:
      return "loss";
    case Kind::kTooNoisy:
      break;
  }
  return "too noisy to tell";
}

std::string ModeVerdict::RangeText() const {
  return fmt::format("between {:.{}f} and {:.{}f}", range.low, range.low < 2 ? 2 : 1, range.high,
                     range.low < 2 ? 2 : 1);
}

ModeVerdict JudgeModes(const ModeFigures& disk, const ModeFigures& memory) {
  ModeVerdict verdict;
  const double gain = disk.wall_seconds / memory.wall_seconds;
  const GainRange estimate = EstimateGain(disk.run_seconds, memory.run_seconds);
  const GainRange range{std::min(estimate.low, gain), std::max(estimate.high, gain)};
  verdict.gain = gain;
  verdict.range = range;
  verdict.headline = verdict.KindName();
  verdict.reason =
      "These runs do not settle whether there is a gain that matters. Allow more with --budget or "
      "--runs, "
      "close other programs, or try a larger input or a slower --disk.";
  LookForWinner(disk, memory, &verdict);
  if (verdict.kind == ModeVerdict::Kind::kTooNoisy && ShowsNoGain(disk, memory, verdict)) {
    verdict.kind = ModeVerdict::Kind::kNoGain;
    verdict.headline = "no gain from memory";
    verdict.reason = WhyNeitherWon(disk, memory);
  }
  if (memory.contexts > 1 && verdict.kind != ModeVerdict::Kind::kTooNoisy)
    verdict.reason = "No cause is known, since only the last SparkContext leaves its counters.";
  return verdict;
}

bool NeedsAnotherRound(const std::vector<ModeFigures>& ways, double spent, double budget) {
  const size_t rounds = ways.back().run_seconds.size();
  const double round_seconds = spent / static_cast<double>(rounds);
  if (rounds >= kMostRounds || spent + round_seconds > budget) return false;
  if (rounds < (round_seconds > kLongRoundSeconds ? 2U : 3U)) return true;
  return std::any_of(ways.begin(), ways.end() - 1, [&](const ModeFigures& way) {
    return JudgeModes(way, ways.back()).kind == ModeVerdict::Kind::kTooNoisy;
  });
}

}  // namespace tusk::cli
