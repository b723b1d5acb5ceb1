// A program's link to the cluster. MapReduce programs call it Program and RDD programs Session; it
// is one class, so a program may use both interfaces.
//
// The same binary is driver and runner. In a runner Open never returns: it serves tasks, so nothing
// before it may have effects. `tusk job run PROGRAM ARGS` starts it.
//
// Each interface defines its own members, so that a program compiles only the one it includes.
// Threads: thread-safe.
#pragma once

#include <memory>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/macros.h"
#include "common/base/status.h"
#include "mapreduce/engine/plan/engine.h"
#include "mapreduce/engine/plan/program_stamp.h"  // IWYU pragma: keep

namespace tusk {

class Job;
template <class T>
class Rdd;
template <class T>
class Broadcast;
namespace mapreduce {
struct JobParts;
}

class TUSK_EXPORT Program {
 public:
  // Never returns in a runner. A program started by hand is told, in one line, to use `tusk job
  // run`, and ends with 2. (Defined by mapreduce/server, joined when the program is linked.)
  static Program Open(int argc, char** argv);
  // For tests: over an engine of one's own.
  Program(std::shared_ptr<mapreduce::Engine> engine, std::vector<std::string> args)
      : engine_(std::move(engine)), args_(std::move(args)) {}

  // What the user gave after PROGRAM.
  const std::vector<std::string>& args() const { return args_; }
  mapreduce::Engine& engine() { return *engine_; }
  const std::shared_ptr<mapreduce::Engine>& shared_engine() const { return engine_; }
  FileSystem& file_system() { return *engine_->file_system(); }
  // Before long work: whether an earlier attempt of this program has written `directory` already.
  // kAlreadyExists: somebody else has.
  StatusOr<bool> OutputIsDone(const std::string& directory) {
    return engine_->OutputIsDone({directory});
  }

  // For the submitter's screen, wherever the driver runs.
  void Print(std::string_view text) { engine_->Print(text); }

  // An exit code for main: 0, or 1 after showing the error to the submitter.
  int Finish(const Status& status);
  int Finish(const StatusOr<mapreduce::JobResult>& result) {
    return Finish(result.ok() ? Status::Ok() : result.status());
  }

  // These need <tusk/mapreduce.h>; mapreduce/api/job.h defines them.

  template <class J>
  Job NewJob(std::string name);
  Job NewJobOf(std::string name, const mapreduce::JobParts& parts);
  // The whole of a main for a job that takes `IN... OUT`: runs it and returns main's exit code.
  template <class J>
  int Run(std::string name);

  // These need <tusk/rdd.h>; mapreduce/rdd/session.h defines them.

  // Lines of files, folders or globs; at least `partitions` partitions where the text allows it (0:
  // one per block).
  Rdd<std::string_view> TextFile(const std::string& path, int partitions = 0,
                                 std::source_location where = std::source_location::current());
  // The program's own records. `partitions` 0: as many as tasks can run at a time.
  template <class T>
  Rdd<T> Parallelize(const std::vector<T>& records, int partitions = 0,
                     std::source_location where = std::source_location::current());
  template <class T>
  tusk::Broadcast<T> Broadcast(T value);
  template <class T>
  void DropBroadcast(const tusk::Broadcast<T>& broadcast) {
    engine_->DropBroadcast(broadcast.id());
  }

 private:
  int RunOnArguments(Job job);

  std::shared_ptr<mapreduce::Engine> engine_;
  std::vector<std::string> args_;
};

using Session = Program;

}  // namespace tusk
