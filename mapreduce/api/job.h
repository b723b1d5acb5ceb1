// A MapReduce job, and the program that runs it.
//
//   struct WordCount {
//     using Input = tusk::TextInput;
//     using Mapper = Tokenizer;
//     using Combiner = Sum;      // may be left out: none
//     using Partitioner = ...;   // may be left out: HashPartitioner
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
#include "mapreduce/api/phases.h"
#include "mapreduce/api/program.h"

namespace tusk {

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
};

class TUSK_EXPORT Job {
 public:
  // A file, a folder (its files, not those whose names begin with _ or .), or a glob.
  void AddInput(std::string path) { inputs_.push_back(std::move(path)); }
  void SetOutput(std::string directory) { output_ = std::move(directory); }
  // How many reducers, and so how many files; the default is mapreduce.job.reduces (1). 0: the
  // Reducer does not run, the mappers' output is the job's.
  void SetReducers(int count) { reducers_ = count; }
  // A setting of this job alone: Context::Option.
  void Set(std::string key, std::string value) { options_.Set(std::move(key), std::move(value)); }

  // Blocks until the job is done. kAlreadyExists when the output directory exists, the first
  // failure that used up a task's attempts otherwise.
  StatusOr<mapreduce::JobResult> Run();

 public:
  // For streaming and other jobs whose parts are chosen at run time.
  using Parts = mapreduce::JobParts;
  using Splitter = Parts::Splitter;

 private:
  friend class Program;
  Job(std::shared_ptr<mapreduce::Engine> engine, std::string name, Parts parts)
      : engine_(std::move(engine)), name_(std::move(name)), parts_(parts) {}

  template <class J>
  static Parts PartsOf();
  template <class J>
  static Parts PartsOfComplete();
  template <class Part>
  static consteval void CheckSetup();
  template <class J>
  static void AddReducer(Parts* parts);
  template <class J>
  static consteval bool CheckCombiner();
  // The job's own settings over those of the configuration that the formats ask for.
  std::optional<std::string> Option(std::string_view key) const;
  StatusOr<int> Reducers() const;
  // `reducers` 0: map only.
  StatusOr<mapreduce::LineageId> AddNodes(const std::string& bound, int reducers);

  const std::shared_ptr<mapreduce::Engine> engine_;
  const std::string name_;
  const Parts parts_;
  std::vector<std::string> inputs_;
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
    if constexpr (maps && reduces && combines) return PartsOfComplete<J>();
  }
  return {};
}

template <class Part>
consteval void Job::CheckSetup() {
  static_assert(mapreduce::HasRightSetup<Part>, "Setup and Cleanup take a Context&");
  static_assert(!mapreduce::HasSmallSetup<Part>(),
                "setup and cleanup would never run: write Setup and Cleanup");
}

template <class J>
Job::Parts Job::PartsOfComplete() {
  using Checks = mapreduce::JobChecks<J>;
  using M = typename J::Mapper;
  using K = typename M::OutputKey;
  using V = typename M::OutputValue;
  static_assert(Checks::kInput,
                "the Mapper's input types must be the Key and Value of the job's Input");
  static_assert(Checks::kMap, "the Mapper must have a public Map(key, value, context)");
  CheckSetup<M>();
  Parts parts;
  parts.splitter = &J::Input::Splits;
  if constexpr (Checks::kInput && Checks::kMap) {
    parts.map = mapreduce::DescriptorOf<mapreduce::MapPhase<typename J::Input, M>>();
  }
  if constexpr (requires { typename J::Reducer; }) {
    AddReducer<J>(&parts);
  } else {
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
  static_assert(Checks::kTravels,
                "the Mapper's output types travel to the reducers: give each a tusk::Writable");
  static_assert(Checks::template kArrives<R>,
                "the Reducer's input types come from the mappers: give each a tusk::Writable");
  static_assert(Checks::template kKey<R>,
                "the Mapper's output key and the Reducer's input key are encoded differently: make "
                "them one type");
  static_assert(Checks::template kValue<R>,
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
  constexpr bool combiner_fits = CheckCombiner<J>();
  if constexpr (Checks::kTravels && Checks::kPartitioner && combiner_fits) {
    parts->shuffle =
        mapreduce::DescriptorOf<mapreduce::ShuffleMapSink<K, V, typename Checks::P, C>>();
  }
  if constexpr (Checks::template kArrives<R> && mapreduce::HasReduce<R>()) {
    parts->reduce = mapreduce::DescriptorOf<mapreduce::ReducePhase<R>>();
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
