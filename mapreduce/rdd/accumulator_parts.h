// Brings what tasks have added to accumulators to the program, behind the tasks' results.
//
// A task's result is empty, or: the action's own bytes, (id, encoded part)*, and the length of the
// action's bytes.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/macros.h"
#include "common/base/status.h"

namespace tusk::rdd {

// One task's part of an accumulator, or the program's total.
struct AccumulatorSum {
  virtual ~AccumulatorSum() = default;
  virtual std::string Bytes() const = 0;
  // Returns false if the bytes do not decode. Thread-safe.
  virtual bool AddBytes(std::string_view bytes) = 0;
};

// Returns a new id, under which parts are added to `total` as long as that lives. Thread-safe.
TUSK_EXPORT int64_t RegisterAccumulator(std::weak_ptr<AccumulatorSum> total);

// Returns the part of the task that runs on this thread, null at first. Throws outside of a task.
TUSK_EXPORT std::unique_ptr<AccumulatorSum>& TaskPartOf(int64_t id);

// Holds the parts of the task that runs on this thread, for as long as it lives.
class TaskAccumulators {
 public:
  TaskAccumulators();
  ~TaskAccumulators();
  void AppendTo(std::string* result) const;

 private:
  std::map<int64_t, std::unique_ptr<AccumulatorSum>> parts_;
};

// Adds the parts in a task's result to their totals and leaves the action's own bytes.
Status TakeAccumulatorParts(std::string* result);

}  // namespace tusk::rdd
