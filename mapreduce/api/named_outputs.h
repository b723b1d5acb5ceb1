// The files that a mapper or reducer writes beside its task's own (Hadoop's MultipleOutputs).
// Programs use them through Context::Write.
//
// Threads: the attempt's own thread.
// Life:    a file is created by its first record, and stays open until Close.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/macros.h"
#include "common/base/status.h"
#include "mapreduce/api/job_options.h"
#include "mapreduce/engine/plan/task_context.h"

namespace tusk::mapreduce {

// Returns mapreduce.output.basename, by default "part". Fails for what is no plain file name.
TUSK_EXPORT StatusOr<std::string> OutputBaseName(const TaskContext& task,
                                                 const JobOptions& options);
// Returns "part-m-00003" and the like.
TUSK_EXPORT std::string TaskFileName(std::string_view name, bool of_mapper, int partition);
// Returns the beginning of a user's text, in quotes and on one line, for a message.
TUSK_EXPORT std::string Quoted(std::string_view text);

// Strings, views and literals are one type to a file.
template <class T>
using Written =
    std::conditional_t<std::is_convertible_v<const T&, std::string_view>, std::string_view, T>;

class TUSK_EXPORT NamedOutputs {
 public:
  NamedOutputs(TaskContext* task, const JobOptions* options, bool of_mapper)
      : task_(task), options_(options), of_mapper_(of_mapper) {}

  template <class Output, class K, class V>
  Status Write(std::string_view name, const K& key, const V& value) {
    using Wanted = FileOf<typename Output::template Writer<K, V>>;
    auto found = files_.find(name);
    if (found == files_.end()) {
      ASSIGN_OR_RETURN(const std::string file_name, Prepare(name));
      found = files_.emplace(name, std::make_unique<Wanted>()).first;
      RETURN_IF_ERROR(
          static_cast<Wanted&>(*found->second).writer.Open(*task_, *options_, file_name));
    }
    auto* const file = dynamic_cast<Wanted*>(found->second.get());
    return file == nullptr ? OtherTypes(name) : file->writer.Write(key, value);
  }
  Status Close();

 private:
  struct File {
    virtual ~File() = default;
    // Returns the file's length.
    virtual StatusOr<int64_t> Close() = 0;
  };
  template <class FormatWriter>
  struct FileOf final : File {
    StatusOr<int64_t> Close() override {
      RETURN_IF_ERROR(writer.Close());
      return static_cast<int64_t>(writer.bytes());
    }
    FormatWriter writer;
  };

  // Checks a new name, makes its folders, and returns the name of its file.
  StatusOr<std::string> Prepare(std::string_view name);
  static Status OtherTypes(std::string_view name);

  TaskContext* const task_;
  const JobOptions* const options_;
  const bool of_mapper_;
  std::map<std::string, std::unique_ptr<File>, std::less<>> files_;
};

}  // namespace tusk::mapreduce
