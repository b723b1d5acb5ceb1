// What a Python worker reads: files and shuffles, a piece of about 128 KB at a time.
//
// Threads: the attempt's own.
#pragma once

#include <memory>
#include <string>

#include "mapreduce/engine/plan/task_context.h"
#include "mapreduce/python/message.h"

namespace tusk::mapreduce::python {

inline constexpr size_t kPieceBytes = 128 << 10;  // A socket's buffer takes that at once.

class Stream {
 public:
  virtual ~Stream() = default;
  // Returns the next piece; one without fields at the end.
  virtual StatusOr<Fields> Next() = 0;
};

// The fields are the batches that the map tasks have emitted.
std::unique_ptr<Stream> ShuffleStream(std::unique_ptr<ShuffleSource> source);

// `format` says what the fields of a piece are:
//   lines      one field: lines, each with a line feed behind it
//   text       offset and record in turn, for records that may hold line feeds
//   fixed      offset and record in turn
//   sequence   the Java classes of keys and values, then key and value in turn
//   content    one field: bytes of the whole file, decompressed where its name says so
//   bytes      one field: bytes of the whole file as they are stored
StatusOr<std::unique_ptr<Stream>> FileStream(TaskContext& task, const std::string& format,
                                             const std::string& split, const JobOptions& options);

}  // namespace tusk::mapreduce::python
