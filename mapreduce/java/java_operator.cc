#include "mapreduce/java/java_operator.h"

#include <algorithm>
#include <cerrno>
#include <fstream>

#include "mapreduce/engine/plan/task_timeout.h"
#include "mapreduce/java/java_worker.h"
#include "mapreduce/python/streams.h"

namespace tusk::mapreduce::java {
namespace {

using python::Fields;
using python::Message;

constexpr int64_t kMaxJvmMessageBytes = 64 << 20;

// Removes the text before the first zero byte from `text`, and returns it.
std::string TakePart(std::string* text) {
  std::string part = text->substr(0, text->find('\0'));
  text->erase(0, part.size() + 1);
  return part;
}

class JavaOperator final : public Operator {
 public:
  static constexpr const char* kKind = "Java";
  using In = void;
  using Out = void;

  static std::unique_ptr<Operator> Decode(Reader& bound) {
    auto op = std::make_unique<JavaOperator>();
    op->job_.resize(bound.remaining());
    bound.Bytes(op->job_.data(), op->job_.size());
    op->timeout_ = ParseTaskTimeout(TakePart(&op->job_), Duration(0));
    op->command_ = TakePart(&op->job_);
    return op;
  }

  Status Run(TaskContext& task, Inputs& inputs) override {
    task_ = &task;
    const std::unique_ptr<Inputs> source = inputs.Of(inputs.node(), inputs.partition());
    ASSIGN_OR_RETURN(const std::string scratch, task.ScratchDirectory());
    ASSIGN_OR_RETURN(jvm_, TakeJvm(command_, task.work_directory()));
    const TaskAttemptId& id = task.attempt();
    RETURN_IF_ERROR(Send({job_, std::to_string(id.partition), std::to_string(id.attempt),
                          std::string(source->split()), scratch}));
    for (;;) {
      RETURN_IF_ERROR(Watch());
      auto request = jvm_->channel().Receive(kMaxJvmMessageBytes, [this] { return Watch(); });
      RETURN_IF_ERROR(Explained(request.status()));
      const std::string verb = request->Text();
      if (verb == "done") return Finish(*request);
      RETURN_IF_ERROR(Serve(verb, *request, *source));
    }
  }

 private:
  Status Serve(const std::string& verb, Message& request, Inputs& source) {
    if (verb == "alive") return Status::Ok();
    progressed_ = Clock::Real()->Now();
    if (verb == "read") return SendShufflePiece(source);
    if (verb == "commit") return Send({task_->AskToCommit() ? "1" : ""});
    if (verb == "output") return StoreMapOutput(request);
    if (verb == "progress") {
      task_->SetProgress(static_cast<double>(request.Number()) / 1000);
      return request.status();
    }
    if (verb == "rejected") task_->ForbidRetry();
    return AbortedError(request.Text());
  }

  Status SendShufflePiece(Inputs& source) {
    if (source.count() == 0) return Send({});  // The job has no map tasks.
    if (shuffle_ == nullptr) {
      ASSIGN_OR_RETURN(auto records, source.OpenShuffle(0, {}));
      shuffle_ = python::ShuffleStream(std::move(records));
    }
    ASSIGN_OR_RETURN(const Fields piece, shuffle_->Next());
    return Send(piece);
  }

  // Copies the file that Hadoop has sorted into the engine's shuffle. Each partition's bytes follow
  // a header of the JVM's, under an empty key, since only Java can compare the real keys.
  Status StoreMapOutput(Message& request) {
    const std::string path = request.Text();
    std::ifstream file(path, std::ios::binary);
    ASSIGN_OR_RETURN(const auto sink, task_->OpenShuffleSink({}));
    for (int partition = 0; partition < task_->shuffle_partitions(); ++partition) {
      std::string piece = request.Text();
      file.seekg(request.Number());
      for (auto left = static_cast<size_t>(request.Number()); left > 0; piece.clear()) {
        const size_t header = piece.size();
        const size_t count = std::min(left, python::kPieceBytes);
        piece.resize(header + count);
        if (!file.read(piece.data() + header, static_cast<std::streamsize>(count)))
          return ErrnoError("read the map output " + path, errno);
        RETURN_IF_ERROR(task_->Check());
        RETURN_IF_ERROR(sink->Add(partition, "", piece));
        left -= count;
      }
    }
    ASSIGN_OR_RETURN(MapOutput output, sink->Finish());
    output.records = request.Number();
    task_->SetMapOutput(std::move(output));
    while (!request.AtEnd()) {
      const int partition = request.Int();
      std::string key = request.Text();
      task_->NoteHotKey(partition, std::move(key), request.Number());
    }
    progressed_ = Clock::Real()->Now();
    return request.status();
  }

  Status Finish(Message& done) {
    const bool is_reusable = done.Int() != 0;
    shuffle_.reset();
    // Hadoop's counts replace those of the engine, whose records are only pieces of Hadoop's files.
    while (!done.AtEnd()) {
      const std::string group = done.Text();
      int64_t* const cell = task_->counters().Cell(group, done.Text());
      *cell = done.Number();
    }
    if (is_reusable) KeepJvm(std::move(jvm_));
    return done.status();
  }

  Status Send(const Fields& fields) {
    progressed_ = Clock::Real()->Now();
    return Explained(jvm_->channel().Send(fields, [this] { return Watch(); }));
  }

  // Returns why the task must not go on, if there is a reason.
  Status Watch() {
    RETURN_IF_ERROR(task_->Check());
    if (timeout_ == Duration(0) || Clock::Real()->Now() - progressed_ <= timeout_)
      return Status::Ok();
    return AbortedError("Timed out after " + std::to_string(ToMillis(timeout_) / 1000) +
                        " secs without progress: call context.progress() in long computations, or "
                        "raise mapreduce.task.timeout");
  }

  Status Explained(const Status& status) {
    if (status.code() != Code::kUnavailable) return status;
    return AbortedError("the task's JVM has ended with " + jvm_->End() +
                        ": `yarn logs` shows what it printed");
  }

  Duration timeout_{0};
  std::string command_;
  std::string job_;
  TaskContext* task_ = nullptr;
  std::unique_ptr<Jvm> jvm_;
  std::unique_ptr<python::Stream> shuffle_;
  TimePoint progressed_;
};

}  // namespace

OpSpec JavaOp(std::string phase) {
  return {DescriptorOf<JavaOperator>(), std::move(phase)};
}

}  // namespace tusk::mapreduce::java
