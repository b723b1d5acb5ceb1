// A MapReduce job, and the program that runs it.
//
//   struct WordCount {
//     using Input = tusk::TextInput;
//     using Mapper = Tokenizer;
//     using Combiner = Sum;      // may be left out: none
//     using Partitioner = ...;   // may be left out: one that keeps groups whole
//     using SortComparator = ...;       // may be left out: see comparator.h
//     using GroupingComparator = ...;   // likewise
//     using Reducer = Sum;       // left out: the mappers' output is the job's
//     using Output = tusk::TextOutput;
//   };
//   int main(int argc, char** argv) {
//     auto program = tusk::Program::Open(argc, argv);      // the first statement
//     auto job = program.NewJob<WordCount>("word count");
//     job.AddInput(program.args().at(0));
//     job.SetOutput(program.args().at(1));
//     return program.Finish(job.Run());
//   }
//
// Threads: a Job belongs to one thread; several jobs of one program may run at a time.
#pragma once

#include <memory>
#include <string>
#include <type_traits>
#include <vector>

#include "common/base/macros.h"
#include "common/base/status.h"
#include "mapreduce/api/job_checks.h"
#include "mapreduce/api/misspelt_members.h"
#include "mapreduce/api/phases.h"
#include "mapreduce/api/program.h"
#include "mapreduce/api/total_order.h"

namespace tusk {

namespace mapreduce {
struct MapTask;
}

// A job's parts, as operators of the engine.
struct mapreduce::JobParts {
  using Splitter = StatusOr<std::vector<PartitionInput>> (*)(FileSystem&, const JobOptions&,
                                                             const std::vector<std::string>& paths);

  Splitter splitter = nullptr;
  const OpDescriptor* map = nullptr;
  const OpDescriptor* shuffle = nullptr;  // null: map-only
  const OpDescriptor* reduce = nullptr;
  const OpDescriptor* output = nullptr;
  // Of the mappers' pairs, for 0 reducers; null: the Output cannot write them.
  const OpDescriptor* map_output = nullptr;
  // Set if the job begins with a sample of its keys (total_order.h).
  const OpDescriptor* sample = nullptr;
  const OpDescriptor* range_ends = nullptr;
  // Whether the partitioner would spread the keys of one group over several reducers.
  bool splits_groups = false;
};

class TUSK_EXPORT Job {
 public:
  // A file, a folder (its files, not those whose names begin with _ or .), or a glob.
  void AddInput(std::string path) { AddInputOf(parts_.splitter, parts_.map, std::move(path)); }
  // An input with a format and a Mapper of its own, which emits the same types as the job's Mapper
  // (Hadoop's MultipleInputs).
  template <class Input, class M>
  void AddInput(std::string path) {
    AddInputOf(&Input::Splits, MapPhaseOf<Input, M>(), std::move(path));
  }
  // Makes a file or folder of the DFS, "PATH" or "PATH#NAME", known to Context::CacheFile.
  void AddCacheFile(std::string path) { cache_files_.push_back(std::move(path)); }
  void SetOutput(std::string directory) { output_ = std::move(directory); }
  const std::string& output() const { return output_; }
  // Tasks that emit nothing shall leave no empty file (Hadoop's LazyOutputFormat).
  void SetLazyOutput() { options_.Set(mapreduce::kLazyOutput, "true"); }
  // How many reducers, and so how many files; the default is mapreduce.job.reduces (1). 0: the
  // Reducer does not run, the mappers' output is the job's.
  void SetReducers(int count) { reducers_ = count; }
  // A setting of this job alone: Context::Option.
  void Set(std::string key, std::string value);

  // Blocks until the job is done. kAlreadyExists when the output directory exists, the first
  // failure that used up a task's attempts otherwise.
  StatusOr<mapreduce::JobResult> Run();

 public:
  // For streaming and other jobs whose parts are chosen at run time.
  using Parts = mapreduce::JobParts;
  using Splitter = Parts::Splitter;
  void SetOptions(mapreduce::JobOptions options) { options_ = std::move(options); }

 private:
  friend class Program;
  // The paths that one format and Mapper read.
  struct Source {
    Splitter splitter;
    const mapreduce::OpDescriptor* map;
    std::vector<std::string> paths;
  };

  Job(std::shared_ptr<mapreduce::Engine> engine, std::string name, Parts parts)
      : engine_(std::move(engine)), name_(std::move(name)), parts_(parts) {}

  template <class J>
  static Parts PartsOf();
  template <class J>
  static Parts PartsOfComplete();
  template <class Input, class M>
  static const mapreduce::OpDescriptor* MapPhaseOf();
  template <class Part>
  static consteval void CheckSetup();
  template <class J>
  static void AddReducer(Parts* parts);
  template <class J>
  static consteval bool CheckCombiner();
  // The job's own settings over those of the configuration that the formats ask for.
  std::optional<std::string> Option(std::string_view key) const;
  void AddInputOf(Splitter splitter, const mapreduce::OpDescriptor* map, std::string path);
  // Returns 0 for a map-only job.
  StatusOr<int> Reducers() const;
  StatusOr<std::vector<mapreduce::MapTask>> MapTasks() const;
  // Runs the sample of a total order, and adds the ranges that it gives to `options`.
  Status SampleRanges(const std::vector<mapreduce::MapTask>& tasks, size_t ranges,
                      mapreduce::JobOptions* options) const;

  const std::shared_ptr<mapreduce::Engine> engine_;
  const std::string name_;
  const Parts parts_;
  std::vector<Source> inputs_;
  std::vector<std::string> cache_files_;
  std::string output_;
  int reducers_ = -1;
  mapreduce::JobOptions options_;
};

template <class J>
Job Program::NewJob(std::string name) {
  return NewJobOf(std::move(name), Job::PartsOf<J>());
}

template <class J>
int Program::Run(std::string name) {
  return RunOnArguments(NewJob<J>(std::move(name)));
}

template <class J>
Job::Parts Job::PartsOf() {
  constexpr bool has_input = requires { typename J::Input; };
  constexpr bool has_mapper = requires { typename J::Mapper; };
  constexpr bool has_output = requires { typename J::Output; };
  static_assert(has_input, "the job has no Input: using Input = tusk::TextInput");
  static_assert(has_mapper, "the job has no Mapper: using Mapper = ...");
  static_assert(has_output, "the job has no Output: using Output = tusk::TextOutput");
  if constexpr (has_input && has_mapper && has_output) {
    constexpr bool maps = mapreduce::IsPart<typename J::Mapper>;
    constexpr bool reduces = mapreduce::ReducerIsPart<J>;
    constexpr bool combines = mapreduce::CombinerIsPart<J>;
    static_assert(maps, "the Mapper must be derived from tusk::Mapper, publicly");
    static_assert(reduces, "the Reducer must be derived from tusk::Reducer, publicly");
    static_assert(combines, "the Combiner must be derived from tusk::Reducer, publicly");
    if constexpr (maps && reduces && combines) {
      if constexpr (mapreduce::misspelt::CheckMembers<J>()) return PartsOfComplete<J>();
    }
  }
  return {};
}

template <class Part>
consteval void Job::CheckSetup() {
  static_assert(mapreduce::HasRightSetup<Part>, "Setup and Cleanup take a Context&");
  static_assert(!mapreduce::HasSmallSetup<Part>(),
                "setup and cleanup would never run: write Setup and Cleanup");
}

template <class Input, class M>
const mapreduce::OpDescriptor* Job::MapPhaseOf() {
  constexpr bool fits = std::is_same_v<typename Input::Key, typename M::InputKey> &&
                        std::is_same_v<typename Input::Value, typename M::InputValue>;
  static_assert(fits, "the Mapper's input types must be the Key and Value of the job's Input");
  static_assert(mapreduce::HasMap<M>(), "the Mapper must have a public Map(key, value, context)");
  CheckSetup<M>();
  if constexpr (fits && mapreduce::HasMap<M>()) {
    return mapreduce::DescriptorOf<mapreduce::MapPhase<Input, M>>();
  }
  return nullptr;
}

template <class J>
Job::Parts Job::PartsOfComplete() {
  using Checks = mapreduce::JobChecks<J>;
  using M = typename J::Mapper;
  using K = typename M::OutputKey;
  using V = typename M::OutputValue;
  Parts parts;
  parts.splitter = &J::Input::Splits;
  parts.map = MapPhaseOf<typename J::Input, M>();
  if constexpr (requires { typename J::Reducer; }) {
    AddReducer<J>(&parts);
  } else {
    static_assert(!Checks::kSorts,
                  "a job without a Reducer sorts nothing: add one, or leave out its comparators "
                  "and TotalOrderPartitioner");
    static_assert(Checks::template kOutput<K, V>,
                  "TextOutput writes the Mapper's output types: give each a Writable with "
                  "AppendText");
    if constexpr (Checks::template kOutput<K, V>) {
      parts.output = mapreduce::DescriptorOf<mapreduce::OutputSink<typename J::Output, K, V>>();
    }
  }
  return parts;
}

template <class J>
void Job::AddReducer(Parts* parts) {
  using Checks = mapreduce::JobChecks<J>;
  using R = typename J::Reducer;
  using C = typename Checks::C;
  using K = typename Checks::K;
  using V = typename Checks::V;
  using OutK = typename R::OutputKey;
  using OutV = typename R::OutputValue;
  static_assert(
      Checks::kTravels,
      "the Mapper's output types travel to the reducers: give each a tusk::Writable, or use "
      "tuples or plain structs of numbers and std::strings");
  static_assert(
      !Checks::kTravels || encoding::HasOrder<K>(),
      "the Mapper's output key has no order: use numbers, strings, or tuples, vectors or plain "
      "structs of these, or give it a tusk::Writable");
  encoding::CheckKeyHoldsNoCharArray<K>();
  static_assert(!Checks::kTravels || Checks::template kArrives<R>,
                "the Reducer's input types come from the mappers: give each a tusk::Writable");
  constexpr bool travels = Checks::kTravels && Checks::template kArrives<R>;
  static_assert(!travels || Checks::template kKey<R>,
                "the Mapper's output key and the Reducer's input key are encoded differently: make "
                "them one type");
  static_assert(!travels || Checks::template kValue<R>,
                "the Mapper's output value and the Reducer's input value are encoded differently: "
                "make them one type");
  CheckSetup<R>();
  static_assert(mapreduce::HasReduce<R>(),
                "the Reducer must have a public Reduce(key, values, context)");
  static_assert(Checks::kPartitioner,
                "the Partitioner must have an int Partition(key, encoded_key, partitions) for the "
                "Mapper's output key");
  static_assert(Checks::template kOutput<OutK, OutV>,
                "TextOutput writes the Reducer's output types: give each a Writable with "
                "AppendText");
  using Sort = typename mapreduce::SortOf<J>::Type;
  using Grouping = typename mapreduce::GroupingOf<J>::Type;
  constexpr bool ordered = Sort::kFits && Grouping::kFits;
  static_assert(ordered,
                "a comparator must have an int Compare(a, b) for the Mapper's output key, or order "
                "it as std::less does");
  constexpr bool combiner_fits = CheckCombiner<J>();
  if constexpr (Checks::kTravels && Checks::kPartitioner && combiner_fits && ordered) {
    parts->shuffle = mapreduce::DescriptorOf<
        mapreduce::ShuffleMapSink<K, V, typename Checks::P, C, Sort, Grouping>>();
    parts->splits_groups = Checks::kSplitsGroups;
    if constexpr (Checks::kTotalOrder) {
      parts->sample = mapreduce::DescriptorOf<mapreduce::KeySampleSink<K, V, Sort>>();
      parts->range_ends = mapreduce::DescriptorOf<mapreduce::RangeEndsPhase<Sort>>();
    }
  }
  if constexpr (Checks::template kArrives<R> && mapreduce::HasReduce<R>() && ordered) {
    parts->reduce = mapreduce::DescriptorOf<mapreduce::ReducePhase<R, Sort, Grouping>>();
  }
  if constexpr (Checks::template kOutput<OutK, OutV>) {
    parts->output =
        mapreduce::DescriptorOf<mapreduce::OutputSink<typename J::Output, OutK, OutV>>();
  }
  // Without reducers; an Output of the user's own may know the Reducer's types only.
  if constexpr (Checks::template kOutput<K, V> &&
                (Checks::kAnyOutput || (std::is_same_v<K, OutK> && std::is_same_v<V, OutV>))) {
    parts->map_output = mapreduce::DescriptorOf<mapreduce::OutputSink<typename J::Output, K, V>>();
  }
}

template <class J>
consteval bool Job::CheckCombiner() {
  using Checks = mapreduce::JobChecks<J>;
  using C = typename Checks::C;
  if constexpr (std::is_same_v<C, mapreduce::NoCombiner>) {
    return true;
  } else {
    constexpr bool fits =
        Checks::template kArrives<C> && Checks::template kKey<C> && Checks::template kValue<C>;
    static_assert(fits,
                  "the Combiner's input types and the Mapper's output types are encoded "
                  "differently: make them the same");
    static_assert(Checks::template kRepeats<C>,
                  "the Combiner's output types must be its input types: it may run any number of "
                  "times, also never");
    static_assert(mapreduce::HasReduce<C>(),
                  "the Combiner must have a public Reduce(key, values, context)");
    return fits && Checks::template kRepeats<C> && mapreduce::HasReduce<C>();
  }
}

}  // namespace tusk
