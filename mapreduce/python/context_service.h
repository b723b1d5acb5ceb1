// Answers one SparkContext, or a JVM that submits MapReduce jobs: turns its requests into lineage
// nodes and jobs of the engine. docs/design/python.md lists them.
//
// Owns:    the nodes that Python still uses, and a thread for each job.
// Threads: Serve on one thread.
// Life:    Serve returns when Python has closed the socket or died; its jobs have ended by then.
// Fails:   a request's error is its answer.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <thread>

#include "common/concurrent/mutex.h"
#include "mapreduce/engine/plan/engine.h"
#include "mapreduce/python/message.h"

namespace tusk::mapreduce::python {

// What differs between the programs that a ContextService answers.
struct Language {
  OpSpec (*make_operator)(std::string bound);
  bool wants_counters = false;  // All counters of a job are sent before its result.
};

class ContextService {
 public:
  ContextService(Engine* engine, Language language, Socket requests, Socket answers)
      : engine_(engine),
        language_(language),
        requests_(std::move(requests)),
        answers_(std::move(answers)) {}

  // Returns the exit code that Python has said goodbye with; 1 when it went without a word.
  int Serve();

 private:
  struct Job {
    std::atomic<bool> cancelled{false};
    std::atomic<bool> over{false};
    std::thread thread;
  };

  StatusOr<Fields> Answer(const std::string& verb, Message& request);
  StatusOr<Fields> Splits(Message& request);
  StatusOr<Fields> ReadFile(Message& request);
  StatusOr<Fields> AddNode(Message& request);
  Dependency ReadDependency(Message& request, int partitions);
  Status StartJob(const std::string& call, Message& request);
  StatusOr<Fields> RunJob(const std::string& call, const JobRequest& request);
  void Reply(const std::string& call, StatusOr<Fields> answer);
  void Tell(const std::string& call, const char* kind, Fields fields) EXCLUDES(sending_);

  Engine* const engine_;
  const Language language_;
  Channel requests_;
  Channel answers_;
  Mutex sending_;  // It keeps messages whole, and guards nothing else.
  int exit_code_ = 1;
  std::map<LineageId, std::shared_ptr<Engine>> held_;
  std::map<std::string, Job> jobs_;  // By call.
};

}  // namespace tusk::mapreduce::python
