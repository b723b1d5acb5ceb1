// The engine's operators that MapReduce jobs compile to: a map phase as a source, the map side of
// the shuffle, a reduce phase, an output. Not for user programs; job.h puts them together.
//
// Between two of them stands PairStage: typed pairs, one virtual call each.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/base/status.h"
#include "mapreduce/api/context.h"
#include "mapreduce/api/kept_values.h"
#include "mapreduce/api/key_table.h"
#include "mapreduce/api/mapper.h"
#include "mapreduce/api/partitioner.h"
#include "mapreduce/api/reducer.h"
#include "mapreduce/api/shuffle_groups.h"
#include "mapreduce/api/task_crash.h"
#include "mapreduce/api/user_exception.h"
#include "mapreduce/api/writable.h"
#include "mapreduce/engine/plan/combine_rule.h"
#include "mapreduce/engine/plan/operator.h"
#include "mapreduce/engine/plan/task_context.h"

namespace tusk::mapreduce {

inline constexpr int kRecordsPerCheck = 1024;

// A Job sets these options for its OutputSink.
inline constexpr const char* kMapOnly = "tusk.job.map-only";
inline constexpr const char* kLazyOutput = "tusk.job.lazy-output";

template <class K, class V>
struct PairStage : Operator, PairSink<K, V> {};

// Decodes the job's options, which every phase is bound to.
template <class Phase>
std::unique_ptr<Operator> DecodePhase(Reader& bound) {
  auto phase = std::make_unique<Phase>();
  phase->options = JobOptions::Decode(bound);
  return phase;
}

// What a format asks for in a task: the job's settings, behind them the configuration.
inline JobOptions SettingsOf(const TaskContext& task, const JobOptions& options) {
  return options.Over([&task](std::string_view key) { return task.Option(key); });
}

template <class K1, class V1, class K2, class V2>
Mapper<K1, V1, K2, V2>& AsBase(Mapper<K1, V1, K2, V2>& mapper) {
  return mapper;
}
template <class K2, class V2, class K3, class V3>
Reducer<K2, V2, K3, V3>& AsBase(Reducer<K2, V2, K3, V3>& reducer) {
  return reducer;
}

// Setup and Cleanup of a Mapper or Reducer: also one that does not override, or is private.
template <class Part>
void CallSetup(Part& part, typename Part::Context& context) {
  if constexpr (requires { part.Setup(context); }) {
    part.Setup(context);
  } else {
    AsBase(part).Setup(context);
  }
}
template <class Part>
void CallCleanup(Part& part, typename Part::Context& context) {
  if constexpr (requires { part.Cleanup(context); }) {
    part.Cleanup(context);
  } else {
    AsBase(part).Cleanup(context);
  }
}

// Whether a Mapper or Reducer has a Setup, a Cleanup of its own; a private one is.
template <class Part>
consteval bool HasSetup() {
  using Base = std::remove_reference_t<decltype(AsBase(std::declval<Part&>()))>;
  if constexpr (requires { &Part::Setup; }) {
    return !std::is_same_v<decltype(&Part::Setup), void (Base::*)(typename Part::Context&)>;
  } else {
    return true;
  }
}
template <class Part>
consteval bool HasCleanup() {
  using Base = std::remove_reference_t<decltype(AsBase(std::declval<Part&>()))>;
  if constexpr (requires { &Part::Cleanup; }) {
    return !std::is_same_v<decltype(&Part::Cleanup), void (Base::*)(typename Part::Context&)>;
  } else {
    return true;
  }
}

// While it lives the runner looks whether the user's code gets on.
class Watched {
 public:
  Watched(TaskContext* task, const TaskAttemptContext& context) : task_(task) {
    task_->Watch(&context.steps());
  }
  ~Watched() { task_->Watch(nullptr); }
  Watched(const Watched&) = delete;
  Watched& operator=(const Watched&) = delete;

 private:
  TaskContext* const task_;
};

// Which function of a Mapper or Reducer runs, for the message of a crash.
class RunningFunction {
 public:
  enum class Kind { kNone, kSetup, kMap, kReduce, kCleanup };

  explicit RunningFunction(const std::type_info& part) : part_(ClassName(part)) {}

  void Set(Kind kind) { SetForCrashSite(&kind_, kind); }
  Kind kind() const { return kind_; }
  void Describe(CrashLine& line) const {
    constexpr std::array<const char*, 5> kNames = {"", "Setup", "Map", "Reduce", "Cleanup"};
    if (kind_ != Kind::kNone) line.Add(", in ", part_, "::", kNames[static_cast<size_t>(kind_)]);
  }

 private:
  const std::string part_;
  Kind kind_ = Kind::kNone;
};

// Input has Key, Value and Reader; Reader has
//   Status Open(TaskContext&, const JobOptions&, std::string_view split);
//   StatusOr<bool> Next(Key*, Value*);  double progress() const;  void Close(TaskContext&);
// and, for Context::input_file, may have const std::string& path() const, which returns a member.
template <class Input, class M>
struct MapPhase final : Operator {
  static constexpr const char* kKind = "MapPhase";
  using In = void;
  using Out = std::pair<typename M::OutputKey, typename M::OutputValue>;
  static std::unique_ptr<Operator> Decode(Reader& bound) { return DecodePhase<MapPhase>(bound); }

  Status Run(TaskContext& task, Inputs& inputs) override {
    auto* out = static_cast<PairStage<typename M::OutputKey, typename M::OutputValue>*>(next());
    options = SettingsOf(task, options);
    typename M::Context context(&task, &options, out);
    typename Input::Reader reader;
    RETURN_IF_ERROR(reader.Open(task, options, inputs.split()));
    if constexpr (requires { context.set_input_file(&reader.path()); }) {
      context.set_input_file(&reader.path());
    }
    NamedOutputs outputs(&task, &options, /*of_mapper=*/true);
    context.set_outputs(&outputs);
    const Watched watched(&task, context);
    typename Input::Key key{};
    typename Input::Value value{};
    int64_t records = 0;
    using enum RunningFunction::Kind;
    RunningFunction running(typeid(M));
    const CrashSite site([&](CrashLine& line) {
      running.Describe(line);
      if (!context.input_file().empty()) line.Add(", reading ", context.input_file());
      if (running.kind() != kMap) return;
      line.Add(", at record ", records + 1, " of the split");
      line.AddExcerpt(", key ", key);
      line.AddExcerpt(", value ", value);
    });
    M mapper;
    running.Set(kSetup);
    CallSetup(mapper, context);
    running.Set(kNone);
    while (context.status().ok()) {
      ASSIGN_OR_RETURN(const bool more, reader.Next(&key, &value));
      if (!more) break;
      context.Progress();
      try {
        running.Set(kMap);
        mapper.Map(key, value, context);
        running.Set(kNone);
      } catch (...) {
        return MapException(context.input_file(), records + 1, Excerpt(key), Excerpt(value));
      }
      if (++records % kRecordsPerCheck == 0) {
        RETURN_IF_ERROR(task.Check());
        task.SetProgress(reader.progress());
      }
    }
    running.Set(kCleanup);
    if (context.status().ok()) CallCleanup(mapper, context);
    running.Set(kNone);
    task.counters().Add(counter::kTaskGroup, counter::kMapInputRecords, records);
    reader.Close(task);
    return context.status().ok() ? outputs.Close() : context.status();
  }

  JobOptions options;
};

// Hands a combiner's pairs back to the shuffle, encoded.
template <class K, class V>
class CombinedPairs final : public PairSink<K, V> {
 public:
  void set_emit(const GroupCombiner::Emit* emit) { emit_ = emit; }
  Status Push(const K& key, const V& value) override {
    return (*emit_)(key_.Of(key), value_.Of(value));
  }

 private:
  const GroupCombiner::Emit* emit_ = nullptr;
  EncodedValue<K> key_;
  EncodedValue<V> value_;
};

// `place` tells the partition of an encoded key.
template <class C, class Place>
class CombinerAdapter final : public GroupCombiner {
 public:
  CombinerAdapter(TaskContext* task, const JobOptions* options, Place place)
      : place_(place), kept_values_(task), context_(task, options, &pairs_) {}

  Status Combine(std::string_view key, ValueStream& values, const Emit& emit) override {
    pairs_.set_emit(&emit);
    if (!combiner_.has_value()) {
      combiner_.emplace();
      CallSetup(*combiner_, context_);
    }
    if (!DecodeWithViews(key, &key_, &kept_)) {
      return DataLossError("a key of the shuffle does not decode");
    }
    constexpr bool keeps = kMayHoldView<typename C::InputValue>;
    typename C::Values typed(keeps ? kept_values_.Of(&values) : &values);
    combiner_->Reduce(key_, typed, context_);
    if (typed.bad()) return DataLossError("a value of the shuffle does not decode");
    RETURN_IF_ERROR(kept_values_.status());
    return context_.status();
  }

  bool emits_at_end() const override { return HasCleanup<C>(); }
  Status EndPartition(const EmitTo& emit) override {
    if (!combiner_.has_value()) return Status::Ok();
    const Emit to_its_place = [this, &emit](std::string_view key,
                                            std::string_view value) -> Status {
      ASSIGN_OR_RETURN(const int partition, place_(key));
      return emit(partition, key, value);
    };
    pairs_.set_emit(&to_its_place);
    CallCleanup(*combiner_, context_);
    combiner_.reset();  // the next partition has one of its own
    return context_.status();
  }

 private:
  const Place place_;
  KeptValues kept_values_;
  CombinedPairs<typename C::OutputKey, typename C::OutputValue> pairs_;
  typename C::Context context_;
  std::optional<C> combiner_;
  typename C::InputKey key_{};
  std::string kept_;
};

struct NoCombiner {};

// Values of a fixed width are folded: two at a time, as they are emitted, without being encoded.
// Others would grow, and each fold copy all that came before.
template <class C, class V>
consteval bool Folds() {
  if constexpr (std::is_same_v<C, NoCombiner>) {
    return false;
  } else {
    return encoding::FixedWidth<V> && std::is_same_v<typename C::InputValue, V> &&
           std::is_same_v<typename C::OutputValue, V> && !HasCleanup<C>();
  }
}

// A combiner that folds.
template <class C>
class Folder {
 public:
  using K = typename C::InputKey;
  using V = typename C::InputValue;

  Folder(TaskContext* task, const JobOptions* options)
      : task_(task), options_(options), context_(task, options, &result_) {
    CallSetup(combiner_, context_);
  }

  // Puts what the combiner makes of both in the place of `*value`. False, and nothing changes, when
  // that is not exactly one value of this key: the shuffle itself knows what to do then.
  template <class Key>
  [[gnu::flatten]] bool Fold(const Key& key, std::string_view encoded, V* value, const V& next) {
    if constexpr (kStateless) {
      // The compiler sees all that happens to these two, and leaves of a sum just the addition.
      Result result(&encoded_);
      typename C::Context context(task_, options_, &result, /*watched=*/false);
      const bool folded = Reduce(key, encoded, value, next, result, context);
      if (context.status().ok()) return folded;
      context_.Fail(context.TakeStatus());
      return false;
    } else {
      return Reduce(key, encoded, value, next, result_, context_);
    }
  }
  const Status& status() const { return context_.status(); }

 private:
  // Such a combiner has no place to keep a reference to its context in.
  static constexpr bool kStateless =
      sizeof(C) == sizeof(AsBase(std::declval<C&>())) && !HasSetup<C>();

  class Result final : public PairSink<typename C::OutputKey, V> {
   public:
    explicit Result(EncodedValue<typename C::OutputKey>* encoded) : encoded_(encoded) {}

    void Expect(std::string_view key) {
      key_ = key;
      count_ = 0;
    }
    Status Push(const typename C::OutputKey& key, const V& value) override {
      const std::string_view emitted = encoded_->Of(key);
      // Mostly the very key that was given.
      const bool same =
          emitted.size() == key_.size() && (emitted.data() == key_.data() || emitted == key_);
      count_ += same ? 1 : 2;
      value_ = value;
      return Status::Ok();
    }
    bool Take(V* value) const {
      if (count_ == 1) *value = value_;
      return count_ == 1;
    }

   private:
    EncodedValue<typename C::OutputKey>* const encoded_;
    std::string_view key_;
    int count_ = 0;
    V value_{};
  };

  template <class Key>
  bool Reduce(const Key& key, std::string_view encoded, V* value, const V& next, Result& result,
              typename C::Context& context) {
    const V both[] = {*value, next};
    result.Expect(encoded);
    typename C::Values values{std::span<const V>(both)};
    if constexpr (std::is_same_v<Key, K>) {
      combiner_.Reduce(key, values, context);
    } else if constexpr (std::is_same_v<K, std::string_view>) {
      combiner_.Reduce(encoded, values, context);  // Such a key is its own encoding.
    } else {
      if (!DecodeWithViews(encoded, &key_, &kept_)) return false;
      combiner_.Reduce(key_, values, context);
    }
    return result.Take(value);
  }

  TaskContext* const task_;
  const JobOptions* const options_;
  EncodedValue<typename C::OutputKey> encoded_;
  Result result_{&encoded_};
  typename C::Context context_;
  C combiner_;
  K key_{};
  std::string kept_;
};

// The map side's sink: partitions and encodes. With a combiner that folds, pairs meet in a table
// first; with another one the shuffle combines them.
template <class K, class V, class P, class C, class Sort = NoOrder, class Grouping = NoOrder>
struct ShuffleMapSink final : PairStage<K, V> {
  static constexpr const char* kKind = "ShuffleMapSink";
  using In = std::pair<K, V>;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader& bound) {
    return DecodePhase<ShuffleMapSink>(bound);
  }

  Status Run(TaskContext& task, Inputs& inputs) override {
    task_ = &task;
    partitions_ = task.shuffle_partitions();
    TaskAttemptContext context(&task, &options);
    order_ = sort_.Open(context);
    if constexpr (requires { partitioner_.Setup(context); }) {
      partitioner_.Setup(context);
    } else if constexpr (requires { partitioner_.Setup(context, order_, order_); }) {
      partitioner_.Setup(context, order_, grouping_.Open(context));
    }
    RETURN_IF_ERROR(context.status());
    if constexpr (Folds<C, V>()) folding_.emplace(&task, &options);
    RETURN_IF_ERROR(inputs.Produce(0, this));
    if constexpr (Folds<C, V>()) {
      RETURN_IF_ERROR(FoldWaiting());
      RETURN_IF_ERROR(folding_->folder.status());
      // If nothing has left it before, each key is there once.
      if (sink_ == nullptr) RETURN_IF_ERROR(OpenSink(/*combined=*/false));
      RETURN_IF_ERROR(EmitFolded());
      folding_->CountInto(&task.counters());
    }
    if (sink_ == nullptr) RETURN_IF_ERROR(OpenSink(/*combined=*/true));
    ASSIGN_OR_RETURN(MapOutput output, sink_->Finish());
    task.SetMapOutput(std::move(output));
    return Status::Ok();
  }

  Status Push(const K& key, const V& value) override {
    const std::string_view encoded = key_.Of(key);
    if constexpr (Folds<C, V>()) {
      Folding& f = *folding_;
      if (!f.is_on()) return Bypass(key, encoded, value);
      if (encoded.size() > Table::kInline) return FoldNow(key, encoded, value);
      f.waiting[f.waiting_count++] = {{Table::WordsOf(encoded), 0}, encoded.size(), value};
      return f.waiting_count == f.waiting.size() ? FoldWaiting() : Status::Ok();
    } else {
      return AddToShuffle(key, encoded, value);
    }
  }

  JobOptions options;

 private:
  using Table = KeyTable<V>;

  // Pairs with short keys are folded in batches, so that their slots are loaded side by side.
  struct Waiting {
    typename Table::Probe probe;  // FoldWaiting computes its hash.
    size_t key_size;
    V value;
  };

  struct Folding {
    static constexpr int64_t kGrowBytes = 1 << 20;
    static constexpr int64_t kMostBytes = 64 << 20;  // beyond it sorting is as fast

    Folding(TaskContext* task, const JobOptions* options)
        : folder(task, options), share(&task->memory()) {}

    bool is_on() const { return !stopped && !rule.bypasses(); }
    // False when it has to be emptied.
    bool HasRoom() {
      const int64_t used = table.memory_bytes() + (table.full() ? table.slot_bytes() : 0);
      if (used <= std::max(kGrowBytes, share.bytes())) return true;
      return used <= kMostBytes && share.Grow(std::max(kGrowBytes, used - share.bytes()));
    }
    void Count(size_t key_size) {
      ++records;
      ++since_clear;
      bytes += static_cast<int64_t>(key_size + Writable<V>::kBytes);
    }
    // The shuffle counts what leaves here; the mapper emitted what came.
    void CountInto(Counters* counters) const {
      counters->Add(counter::kTaskGroup, counter::kMapOutputRecords, records - left);
      counters->Add(counter::kTaskGroup, counter::kMapOutputBytes, bytes - left_bytes);
      counters->Add(counter::kTaskGroup, counter::kCombineInputRecords, records);
      counters->Add(counter::kTaskGroup, counter::kCombineOutputRecords, left);
    }

    Folder<C> folder;
    MemoryShare share;
    Table table;
    std::array<Waiting, 64> waiting{};
    size_t waiting_count = 0;
    CombineRule rule;
    bool stopped = false;  // The combiner has shown that it does not fold.
    int64_t since_clear = 0;
    int64_t records = 0;
    int64_t bytes = 0;
    int64_t left = 0;
    int64_t left_bytes = 0;
  };

  // The functions marked noinline would otherwise slow down the path that most pairs take.
  [[gnu::noinline]] Status Bypass(const K& key, std::string_view encoded, const V& value) {
    if (folding_->waiting_count > 0) RETURN_IF_ERROR(FoldWaiting());
    if (folding_->rule.bypasses()) folding_->rule.NoteBypassed(encoded);
    return AddToShuffle(key, encoded, value);
  }

  [[gnu::noinline]] Status FoldNow(const K& key, std::string_view encoded, const V& value) {
    Folding& f = *folding_;
    f.Count(encoded.size());
    const auto [held, added] = f.table.FindOrAdd(encoded);
    if (added) return FillNew(encoded, held, value);
    return f.folder.Fold(key, encoded, held, value) ? Status::Ok() : StopFolding(encoded, value);
  }

  [[gnu::noinline, gnu::flatten]] Status FoldWaiting() {
    Folding& f = *folding_;
    const auto batch = std::span(f.waiting).first(std::exchange(f.waiting_count, 0));
    for (auto& pair : batch) pair.probe = f.table.Prefetch(pair.probe.words, pair.key_size);
    for (const auto& pair : batch) {
      V* const held = f.is_on() ? f.table.FindShort(pair.probe, pair.key_size) : nullptr;
      if (held == nullptr) [[unlikely]] {
        RETURN_IF_ERROR(AddWaiting(pair));
        continue;
      }
      f.Count(pair.key_size);
      // Only the combiner sees these bytes, so that the compiler can follow what it does with them.
      char bytes[Table::kInline];
      const std::string_view encoded = Table::ShortKey(pair.probe.words, pair.key_size, bytes);
      if (f.folder.Fold(std::nullopt, encoded, held, pair.value)) continue;
      char again[Table::kInline];
      RETURN_IF_ERROR(
          StopFolding(Table::ShortKey(pair.probe.words, pair.key_size, again), pair.value));
    }
    return Status::Ok();
  }

  // Takes a pair whose key is new, or that goes past the table.
  [[gnu::noinline]] Status AddWaiting(const Waiting& pair) {
    Folding& f = *folding_;
    char bytes[Table::kInline];
    const std::string_view encoded = Table::ShortKey(pair.probe.words, pair.key_size, bytes);
    if (f.is_on()) {
      f.Count(encoded.size());
      return FillNew(encoded, f.table.FindOrAdd(encoded, pair.probe).first, pair.value);
    }
    ASSIGN_OR_RETURN(const int partition, PlaceOf(encoded));
    return sink_->Add(partition, encoded, value_.Of(pair.value));
  }

  // `held` is the place of a key that has just been added.
  Status FillNew(std::string_view encoded, V* held, const V& value) {
    Folding& f = *folding_;
    *held = value;
    if ((f.table.size() & 1023) != 0 && !f.table.full()) return Status::Ok();
    const bool gives_up = f.rule.GivesUp(f.since_clear, std::ssize(f.table), encoded);
    // The shuffle would find no more equal keys than the table has.
    if (gives_up && sink_ == nullptr) RETURN_IF_ERROR(OpenSink(/*combined=*/false));
    return gives_up || !f.HasRoom() ? EmitFolded() : Status::Ok();
  }

  // Takes the pair that the combiner did not fold.
  [[gnu::noinline]] Status StopFolding(std::string_view encoded, const V& value) {
    RETURN_IF_ERROR(folding_->folder.status());
    folding_->stopped = true;
    RETURN_IF_ERROR(EmitFolded());
    ASSIGN_OR_RETURN(const int partition, PlaceOf(encoded));
    return AddFolded(partition, encoded, value);
  }

  Status EmitFolded() {
    if (sink_ == nullptr) RETURN_IF_ERROR(OpenSink(/*combined=*/true));
    RETURN_IF_ERROR(folding_->table.ForEach([this](std::string_view encoded, const V& value) {
      ASSIGN_OR_RETURN(const int partition, PlaceOf(encoded));
      return AddFolded(partition, encoded, value);
    }));
    folding_->table.Clear();
    folding_->since_clear = 0;
    folding_->rule.NoteEmptyTable();
    return Status::Ok();
  }
  Status AddFolded(int partition, std::string_view encoded, const V& value) {
    const std::string_view bytes = value_.Of(value);
    ++folding_->left;
    folding_->left_bytes += static_cast<int64_t>(encoded.size() + bytes.size());
    RETURN_IF_ERROR(CheckPartition(partition));
    return sink_->Add(partition, encoded, bytes);
  }

  Status OpenSink(bool combined) {
    if constexpr (!std::is_same_v<C, NoCombiner>) {
      const auto place = [this](std::string_view encoded) { return PlaceOf(encoded); };
      if (combined) {
        combiner_ = std::make_unique<CombinerAdapter<C, decltype(place)>>(task_, &options, place);
      }
    }
    ShuffleWriteOptions write;
    write.order = order_;
    write.key_text = &KeyText<K>;
    write.combiner = combiner_.get();
    ASSIGN_OR_RETURN(sink_, task_->OpenShuffleSink(write));
    if constexpr (!std::is_same_v<P, HashPartitioner>) sink_->SetFirstPartText(&FirstPartText<K>);
    return Status::Ok();
  }

  Status AddToShuffle(const K& key, std::string_view encoded, const V& value) {
    if (sink_ == nullptr) RETURN_IF_ERROR(OpenSink(/*combined=*/true));
    const int partition = PartitionOf(key, encoded);
    if (partition < 0 || partition >= partitions_) return CheckPartition(partition);
    return sink_->Add(partition, encoded, value_.Of(value));
  }

  int PartitionOf(const K& key, std::string_view encoded) {
    return partitions_ == 1 ? 0 : partitioner_.Partition(key, encoded, partitions_);
  }
  Status CheckPartition(int partition) const {
    if (partition >= 0 && partition < partitions_) return Status::Ok();
    return InvalidArgumentError("the partitioner sent a key to partition " +
                                std::to_string(partition) + " of " + std::to_string(partitions_));
  }
  // Of a key that is there encoded only.
  StatusOr<int> PlaceOf(std::string_view encoded) {
    K key{};
    std::string kept;
    if (!DecodeWithViews(encoded, &key, &kept)) return DataLossError("a key does not decode");
    const int partition = PartitionOf(key, encoded);
    RETURN_IF_ERROR(CheckPartition(partition));
    return partition;
  }

  TaskContext* task_ = nullptr;
  Sort sort_;
  Grouping grouping_;
  const KeyOrder* order_ = nullptr;
  P partitioner_;
  std::unique_ptr<GroupCombiner> combiner_;
  std::unique_ptr<ShuffleSink> sink_;
  int partitions_ = 1;
  EncodedValue<K> key_;
  EncodedValue<V> value_;
  struct Nothing {};
  [[no_unique_address]] std::conditional_t<Folds<C, V>(), std::optional<Folding>, Nothing> folding_;
};

// A struct without a Writable is sorted field by field. This notices when its operator< says
// something else, which would otherwise be ignored without a word.
template <class K>
class OwnLessCheck {
 public:
  // Takes the keys of the groups in the order in which they come.
  Status See(const K& key) {
    if constexpr (kChecks) {
      if (last_.has_value() && key < *last_) {
        return InvalidArgumentError(
            "keys are sorted field by field, and this key's operator< says otherwise: give the job "
            "`using SortComparator = std::less<>`");
      }
      last_ = key;
    }
    return Status::Ok();
  }

 private:
  static constexpr bool kChecks = [] {
    if constexpr (encoding::HasOwnWritable<K>) {
      return false;
    } else {
      return encoding::HasOwnLess<K>();
    }
  }();

  std::optional<K> last_;
};

template <class R, class Sort = NoOrder, class Grouping = NoOrder>
struct ReducePhase final : Operator {
  static constexpr const char* kKind = "ReducePhase";
  using In = void;
  using Out = std::pair<typename R::OutputKey, typename R::OutputValue>;
  static std::unique_ptr<Operator> Decode(Reader& bound) { return DecodePhase<ReducePhase>(bound); }

  Status Run(TaskContext& task, Inputs& inputs) override {
    auto* out = static_cast<PairStage<typename R::OutputKey, typename R::OutputValue>*>(next());
    options = SettingsOf(task, options);
    typename R::Context context(&task, &options, out);
    NamedOutputs outputs(&task, &options, /*of_mapper=*/false);
    context.set_outputs(&outputs);
    Sort sort;
    Grouping grouping;
    const UserOrder* const order = sort.Open(context);
    RETURN_IF_ERROR(context.status());
    ASSIGN_OR_RETURN(const auto source, inputs.OpenShuffle(0, {.order = order}));
    ShuffleGroups groups(source.get(), &context, order, grouping.Open(context));
    RETURN_IF_ERROR(Reduce(task, groups, context));
    return outputs.Close();
  }

  JobOptions options;

 private:
  static constexpr bool kKeysOfAGroupDiffer =
      !std::is_same_v<Sort, NoOrder> || !std::is_same_v<Grouping, NoOrder>;

  static Status Reduce(TaskContext& task, ShuffleGroups& groups, typename R::Context& context) {
    KeptValues kept_values(&task);
    constexpr bool keeps = kMayHoldView<typename R::InputValue>;
    const Watched watched(&task, context);
    typename R::InputKey key{};
    int64_t count = 0;
    using enum RunningFunction::Kind;
    RunningFunction running(typeid(R));
    const CrashSite site([&](CrashLine& line) {
      running.Describe(line);
      if (running.kind() != kReduce) return;
      line.Add(", at group ", count + 1);
      line.AddExcerpt(", key ", key);
    });
    R reducer;
    running.Set(kSetup);
    CallSetup(reducer, context);
    running.Set(kNone);
    KeyFollower follower(&task, &groups, &key);
    ValueStream* const stream =
        kKeysOfAGroupDiffer ? static_cast<ValueStream*>(&follower) : &groups;
    std::string kept;
    OwnLessCheck<typename R::InputKey> own_less;
    while (context.status().ok() && groups.NextGroup()) {
      if constexpr (kKeysOfAGroupDiffer) {
        if (!follower.BeginGroup()) return follower.status();
      } else if (!DecodeWithViews(groups.key(), &key, &kept)) {
        return DataLossError("a key of the shuffle does not decode");
      }
      typename R::Values values(keeps ? kept_values.Of(stream) : stream);
      if constexpr (std::is_same_v<Sort, NoOrder>) RETURN_IF_ERROR(own_less.See(key));
      try {
        running.Set(kReduce);
        reducer.Reduce(key, values, context);
        running.Set(kNone);
      } catch (...) {
        return ReduceException(KeyText<typename R::InputKey>(groups.key()));
      }
      if (values.bad()) return DataLossError("a value of the shuffle does not decode");
      RETURN_IF_ERROR(kept_values.status());
      if (++count % kRecordsPerCheck == 0) RETURN_IF_ERROR(task.Check());
    }
    RETURN_IF_ERROR(groups.status());
    RETURN_IF_ERROR(follower.status());
    running.Set(kCleanup);
    if (context.status().ok()) CallCleanup(reducer, context);
    running.Set(kNone);
    task.counters().Add(counter::kTaskGroup, counter::kReduceInputGroups, count);
    task.counters().Add(counter::kTaskGroup, counter::kReduceInputRecords, groups.records());
    return context.status();
  }
};

// Output has Writer<K, V>: Open(TaskContext&, const JobOptions&, name), Write(key, value), Close().
template <class Output, class K, class V>
struct OutputSink final : PairStage<K, V> {
  static constexpr const char* kKind = "OutputSink";
  using In = std::pair<K, V>;
  using Out = void;
  static std::unique_ptr<Operator> Decode(Reader& bound) { return DecodePhase<OutputSink>(bound); }

  Status Run(TaskContext& task, Inputs& inputs) override {
    task_ = &task;
    map_only_ = options.Get(kMapOnly).has_value();
    const bool lazy = options.Get(kLazyOutput).has_value();
    options = SettingsOf(task, options);
    if (!lazy) RETURN_IF_ERROR(Open());
    RETURN_IF_ERROR(inputs.Produce(0, this));
    if (!open_) return Status::Ok();
    RETURN_IF_ERROR(writer_.Close());
    task.counters().Add(counter::kTaskGroup,
                        map_only_ ? counter::kMapOutputRecords : counter::kReduceOutputRecords,
                        records_);
    task.counters().Add(counter::kFileSystemGroup, counter::kHdfsBytesWritten, writer_.bytes());
    return Status::Ok();
  }

  Status Push(const K& key, const V& value) override {
    if (!open_) RETURN_IF_ERROR(Open());
    ++records_;
    return writer_.Write(key, value);
  }

  JobOptions options;

 private:
  Status Open() {
    ASSIGN_OR_RETURN(const std::string base, OutputBaseName(*task_, options));
    open_ = true;
    name_ = TaskFileName(base, map_only_, task_->attempt().partition);
    return writer_.Open(*task_, options, name_.c_str());
  }

  TaskContext* task_ = nullptr;
  bool map_only_ = false;
  bool open_ = false;
  std::string name_;
  typename Output::template Writer<K, V> writer_;
  int64_t records_ = 0;
};

}  // namespace tusk::mapreduce
