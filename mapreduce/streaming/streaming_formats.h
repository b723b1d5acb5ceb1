// What -inputformat and -outputformat choose. To a streaming job every key and value is text.
#pragma once

#include <memory>
#include <string_view>

#include "common/base/status.h"
#include "mapreduce/api/job.h"
#include "mapreduce/formats/file_input.h"

namespace tusk::mapreduce {

// An input format's Reader, chosen at run time.
class StreamingReader {
 public:
  virtual ~StreamingReader() = default;
  virtual Status Open(TaskContext& task, const JobOptions& options, std::string_view split) = 0;
  virtual StatusOr<bool> Next(std::string_view* key, std::string_view* value) = 0;
  virtual double progress() const = 0;
  virtual void Close(TaskContext& task) = 0;
};

struct StreamingInput {
  // Returns the split that the mapper's environment names: the first part of a combined one.
  StatusOr<FileSplit> FirstFile(std::string_view split) const;

  std::string_view name;  // Hadoop's class, without its package.
  Job::Splitter splitter;
  std::unique_ptr<StreamingReader> (*new_reader)();
  bool has_keys;  // Otherwise a record's key is its place in the file.
};

// Both take options that CheckStreamingOptions has passed.
const StreamingInput& StreamingInputOf(const JobOptions& options);
const OpDescriptor* StreamingOutputOf(const JobOptions& options);

}  // namespace tusk::mapreduce
