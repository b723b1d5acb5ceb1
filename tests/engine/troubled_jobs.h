// Runs MapReduce jobs over random records while things go wrong: attempts fail when they have done
// all their work, a node dies in the last phase, and a runner has memory for a tenth of the data.
#pragma once

#include <gtest/gtest.h>
#include <tusk/mapreduce.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <set>
#include <thread>

#include "common/base/random.h"
#include "common/testing/status_matchers.h"
#include "common/testing/test_seed.h"
#include "tests/engine/local_engine.h"

namespace tusk::mapreduce {

using Lines = std::vector<std::string>;
using Reading = std::pair<std::string, int32_t>;

class TroubledJobs : public testing::TestWithParam<JobMode> {
 public:
  // Every other task fails when it first comes here. The first task of a last phase that gets
  // past that waits until its node is killed.
  static void Trouble(TaskAttemptContext& context) {
    if (!troubled_) return;
    TaskContext& task = context.task();
    const uint64_t bit = 1ULL << (task.attempt().stage.value() * 16 + context.partition() / 2) % 64;
    if (context.partition() % 2 == 1 && (failed_.fetch_or(bit) & bit) == 0)
      throw std::runtime_error("planned");
    int nobody = -1;
    if (!task.OutputDirectory().ok()) return;
    const std::string& folder = task.work_directory();  // It ends in "runner_<index>".
    if (!victim_.compare_exchange_strong(nobody, std::stoi(folder.substr(folder.rfind('_') + 1))))
      return;
    while (task.Check().ok()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }

 protected:
  static constexpr int kRecords = 20'000;  // Of some 20 bytes each.
  static constexpr const char* kSplitBytes = "mapreduce.input.fileinputformat.split.maxsize";

  void SetUp() override {
    ASSERT_OK(local_.Start());
    program_ = Program(std::shared_ptr<Engine>(&local_.engine(), [](Engine*) {}), {});
    for (int i = 0; i < kRecords; ++i) {
      readings_.emplace_back("place" + std::to_string(random_.Below(1 + random_.Below(500))),
                             static_cast<int32_t>(random_.Next()));
    }
    WriteLines("in", LinesOf(readings_));
  }

  std::string Path(const std::string& name) const { return local_.directory() + "/" + name; }

  // An empty name is left unset.
  template <class J>
  Job NewJob(const std::string& in = "in", const std::string& out = "out") {
    Job job = program_.NewJob<J>("test");
    if (!in.empty()) job.AddInput(Path(in));
    if (!out.empty()) job.SetOutput(Path(out));
    job.SetReducers(4);
    job.Set(kSplitBytes, "70000");
    return job;
  }

  StatusOr<JobResult> InTrouble(const std::function<StatusOr<JobResult>()>& run) {
    victim_ = -1;
    failed_ = 0;
    troubled_ = true;
    auto running = std::async(std::launch::async, run);
    while (victim_ < 0 &&
           running.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
    }
    if (victim_ >= 0) {
      local_.KillNode(victim_);
      EXPECT_OK(local_.AddRunner());
    }
    auto result = running.get();
    troubled_ = false;
    EXPECT_GE(victim_, 0);
    EXPECT_NE(failed_, 0u);
    return result;
  }
  StatusOr<JobResult> InTrouble(Job job) {
    return InTrouble([&job] { return job.Run(); });
  }

  template <class Pairs>
  static Lines LinesOf(const Pairs& pairs) {
    Lines lines;
    for (const auto& [name, number] : pairs) lines.push_back(name + "\t" + std::to_string(number));
    return lines;
  }
  static Lines Sorted(Lines lines) {
    std::ranges::sort(lines);
    return lines;
  }
  void WriteLines(const std::string& name, const Lines& lines) const {
    std::ofstream out(Path(name));
    for (const std::string& line : lines) out << line << '\n';
  }
  std::vector<FileEntry> Files(const std::string& pattern) {
    return program_.file_system().Glob(Path(pattern)).value();
  }
  Lines ReadLines(const std::string& pattern = "out/part-*") {
    Lines lines;
    for (const FileEntry& file : Files(pattern)) {
      std::ifstream in(file.path);
      for (std::string line; std::getline(in, line);) lines.push_back(line);
    }
    return lines;
  }

  Random random_{TestSeed()};
  std::vector<Reading> readings_;
  LocalEngine local_{{.runners = 3, .mode = GetParam(), .memory_bytes = 2 * kRecords}};
  Program program_{nullptr, {}};

 private:
  static inline std::atomic<bool> troubled_{false};
  static inline std::atomic<uint64_t> failed_{0};  // A bit for each task that has failed.
  static inline std::atomic<int> victim_{-1};
};

// A Mapper or Reducer that meets the trouble.
template <class Part>
struct Troubled : Part {
  void Cleanup(typename Part::Context& context) override { TroubledJobs::Trouble(context); }
};

}  // namespace tusk::mapreduce
