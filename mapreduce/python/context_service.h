// Answers one SparkContext: turns its requests into lineage nodes and jobs of the engine.
// docs/design/python.md lists them.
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

class ContextService {
 public:
  ContextService(Engine* engine, Socket socket) : engine_(engine), channel_(std::move(socket)) {}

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
  Channel channel_;
  Mutex sending_;  // It keeps messages whole, and guards nothing else.
  int exit_code_ = 1;
  std::map<LineageId, std::shared_ptr<Engine>> held_;
  std::map<std::string, Job> jobs_;  // By call.
};

}  // namespace tusk::mapreduce::python
