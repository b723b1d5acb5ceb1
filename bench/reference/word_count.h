// The parts of the word count that is tuned by hand (bench/modes/word_count_reference.cc): how it
// splits a line into words, and the hash table in which it counts them.
#pragma once

#include <tusk/mapreduce.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace word_count {

// Calls `each` with every word of the line.
template <class Each>
void ForEachWord(std::string_view line, Each each) {
  const auto blank = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  size_t i = 0;
  while (i < line.size()) {
    while (i < line.size() && blank(line[i])) ++i;
    const size_t begin = i;
    while (i < line.size() && !blank(line[i])) ++i;
    if (i > begin) each(line.substr(begin, i - begin));
  }
}

// Words and their counts, bounded: open addressing over an arena of the words' bytes.
class WordTable {
 public:
  static constexpr size_t kMaxWords = 1 << 18;
  static constexpr size_t kMaxBytes = 16 << 20;

  WordTable() : slots_(kMaxWords * 2) {}

  // False when it is full: drain it first.
  bool Add(std::string_view word) {
    const uint64_t hash = tusk::mapreduce::HashBytes(word);
    for (size_t at = hash & (slots_.size() - 1);; at = (at + 1) & (slots_.size() - 1)) {
      Slot& slot = slots_[at];
      if (slot.count == 0) {
        if (words_ == kMaxWords || bytes_.size() + word.size() > kMaxBytes) return false;
        slot = {hash, static_cast<uint32_t>(bytes_.size()), static_cast<uint32_t>(word.size()), 1};
        bytes_.append(word);
        ++words_;
        return true;
      }
      if (slot.hash == hash && std::string_view(bytes_).substr(slot.offset, slot.size) == word) {
        ++slot.count;
        return true;
      }
    }
  }

  // Gives every (word, count) and empties the table.
  template <class Each>
  void Drain(Each each) {
    for (Slot& slot : slots_) {
      if (slot.count > 0) each(std::string_view(bytes_).substr(slot.offset, slot.size), slot.count);
      slot.count = 0;
    }
    bytes_.clear();
    words_ = 0;
  }

 private:
  struct Slot {
    uint64_t hash = 0;
    uint32_t offset = 0;
    uint32_t size = 0;
    int64_t count = 0;
  };
  std::vector<Slot> slots_;
  std::string bytes_;
  size_t words_ = 0;
};

}  // namespace word_count
