// Cuts a reducer's sorted records into the groups that Reduce is called with.
//
// Threads: the attempt's own thread.
// Fails:   when the order of the records shows that a comparator contradicts itself. Each key is
//          compared with a few others only, so not every contradiction is found.
#pragma once

#include <forward_list>
#include <string>
#include <string_view>

#include "common/base/macros.h"
#include "common/base/status.h"
#include "mapreduce/api/comparator.h"
#include "mapreduce/api/context.h"
#include "mapreduce/api/kept_values.h"

namespace tusk::mapreduce {

class TUSK_EXPORT ShuffleGroups final : public ValueStream {
 public:
  // Each value is a step of `context`. Both orders may be null.
  ShuffleGroups(ShuffleSource* source, TaskAttemptContext* context, const UserOrder* sort,
                const UserOrder* grouping)
      : source_(source), context_(context), sort_(sort), grouping_(grouping) {}

  bool NextGroup();
  // The key of the last value that was given out; before that, the group's first key.
  const std::string& key() const { return key_; }
  bool Next(std::string_view* value) override;
  const Status& status() const { return status_; }
  int64_t records() const { return records_; }

 private:
  bool Advance();
  Status CheckSort();
  Status CheckGrouping() const;

  ShuffleSource* const source_;
  TaskAttemptContext* const context_;
  const UserOrder* const sort_;
  const UserOrder* const grouping_;
  std::string key_;
  std::string_view next_key_;
  std::string_view next_value_;
  bool started_ = false;
  bool has_next_ = false;  // next_key_, next_value_ are not given out yet
  bool in_group_ = false;
  int64_t records_ = 0;
  // Every later key must come behind these two, or the order runs in a circle.
  std::string first_key_;
  std::string landmark_;
  uint64_t checked_keys_ = 0;
  Status status_;
};

// Under a comparator the keys of one group may differ. This gives out the group's values and keeps
// `*key` at the key of the current one, as Hadoop does. Views in the group's earlier keys stay
// valid.
template <class K>
class KeyFollower final : public ValueStream {
 public:
  KeyFollower(TaskContext* task, ShuffleGroups* groups, K* key)
      : groups_(groups), key_(key), kept_(task) {}

  bool BeginGroup() {
    kept_.Of(&encoded_);
    unescaped_.clear();
    return Decode();
  }
  bool Next(std::string_view* value) override {
    return groups_->Next(value) && (groups_->key() == encoded_.bytes || Decode());
  }
  const Status& status() const { return status_; }

 private:
  struct EncodedKey final : ValueStream {
    bool Next(std::string_view* value) override {
      *value = bytes;
      return true;
    }
    std::string bytes;
  };

  bool Decode() {
    encoded_.bytes = groups_->key();
    std::string_view bytes = encoded_.bytes;
    if (unescaped_.empty() || !unescaped_.front().empty()) unescaped_.emplace_front();
    if (kMayHoldView<K> && !kept_.Next(&bytes)) {
      status_ = kept_.status();
    } else if (!DecodeWithViews(bytes, key_, &unescaped_.front())) {
      status_ = DataLossError("a key of the shuffle does not decode");
    }
    return status_.ok();
  }

  ShuffleGroups* const groups_;
  K* const key_;
  EncodedKey encoded_;
  KeptValues kept_;
  std::forward_list<std::string> unescaped_;
  Status status_;
};

}  // namespace tusk::mapreduce
