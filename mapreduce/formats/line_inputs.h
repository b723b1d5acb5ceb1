// Two more ways to read text, as Hadoop has them.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "mapreduce/formats/line_splits.h"
#include "mapreduce/formats/text.h"

namespace tusk {

// Reads what TextOutput wrote. The key is a line up to its first tab, and the value is the rest.
struct KeyValueTextInput : TextInput {
  using Key = std::string_view;
  // Names another separator. Only its first byte counts, as in Hadoop.
  static constexpr const char* kSeparator =
      "mapreduce.input.keyvaluelinerecordreader.key.value.separator";

  class Reader : public TextInput::Reader {
   public:
    Status Open(mapreduce::TaskContext& task, const mapreduce::JobOptions& options,
                std::string_view split) {
      separator_ = (options.Get(kSeparator).value_or("") + "\t").front();
      return TextInput::Reader::Open(task, options, split);
    }
    StatusOr<bool> Next(std::string_view* key, std::string_view* value) {
      int64_t offset = 0;
      ASSIGN_OR_RETURN(const bool more, TextInput::Reader::Next(&offset, value));
      if (!more) return false;
      *key = value->substr(0, value->find(separator_));
      value->remove_prefix(std::min(value->size(), key->size() + 1));
      return true;
    }

   private:
    char separator_ = '\t';
  };
};

// Gives each mapper mapreduce.input.lineinputformat.linespermap lines.
struct NLineInput : TextInput {
  static StatusOr<std::vector<mapreduce::PartitionInput>> Splits(
      FileSystem& fs, const mapreduce::JobOptions& options, const std::vector<std::string>& paths) {
    return mapreduce::SplitLines(fs, options, paths);
  }
};

}  // namespace tusk
