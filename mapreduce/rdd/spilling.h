// Encoded records that an operator holds within one task, and that may outgrow its memory.
//
// Owns:    a share of the ledger, up to a quarter of its budget: other inputs, the operators that
//          follow and other tasks need room, too.
// Threads: not thread-safe.
// On disk: spill files in the attempt's scratch folder, which goes with the attempt.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "mapreduce/engine/shuffle/merge_rounds.h"
#include "mapreduce/engine/shuffle/sort_buffer.h"
#include "mapreduce/rdd/encoders.h"

namespace tusk::rdd {

// Sorts records by key; equal keys keep their order. Add* -> Sort -> Next*.
class SortedPairs final : public PairSink, public mapreduce::ShuffleSource {
 public:
  // A null `order` means bytewise.
  SortedPairs(TaskContext* task, const mapreduce::KeyOrder* order)
      : task_(task), comparison_(order), share_(&task->memory()) {}

  Status Add(std::string_view key, std::string_view value) override;
  Status Sort();
  StatusOr<bool> Next(std::string_view* key, std::string_view* value) override;

 private:
  Status Spill();

  TaskContext* const task_;
  const mapreduce::KeyComparison comparison_;
  mapreduce::MemoryShare share_;
  std::unique_ptr<mapreduce::SortBuffer> buffer_;
  std::vector<mapreduce::MergeInput> spills_;
  std::unique_ptr<mapreduce::RecordSource> sorted_;
  uint64_t taken_ = 0;
};

// A list that can be read many times. Add* -> (Rewind -> Next*)* -> Clear, and again.
class HeldValues {
 public:
  explicit HeldValues(TaskContext* task) : task_(task), share_(&task->memory()) {}
  ~HeldValues() { Clear(); }

  Status Add(std::string_view value);
  Status Rewind();
  // Must be called at most size() times after Rewind. The view is valid until the next call.
  Status Next(std::string_view* value);
  void Clear();
  int64_t size() const { return size_; }

 private:
  TaskContext* const task_;
  mapreduce::MemoryShare share_;
  int64_t size_ = 0;
  std::string head_;         // The first values, each after its length.
  std::string_view unread_;  // What Next has not yet given of head_.
  std::string tail_path_;    // The file with the values that had no room, or empty.
  int64_t tail_bytes_ = 0;
  std::unique_ptr<mapreduce::SpillFileWriter> tail_writer_;
  std::unique_ptr<mapreduce::RecordSource> tail_;
};

// Puts values together as the Codec of a vector does. A vector is one record, so it cannot spill.
class EncodedVector {
 public:
  explicit EncodedVector(TaskContext* task) : task_(task), share_(&task->memory()) {}

  // Returns false if the vector would be too large for the runner's memory.
  bool Add(std::string_view value);
  // Appends the vector to `out` and begins the next one.
  void MoveTo(std::string* out);

 private:
  TaskContext* const task_;
  mapreduce::MemoryShare share_;
  std::string values_;
  uint64_t count_ = 0;
  int64_t allowed_bytes_ = 1 << 20;
};

}  // namespace tusk::rdd
