// tusk job run failing_job HOW IN OUT: a program that fails where HOW says; for job_errors_test.sh.
//   map-segfault, map-throw, map-exit     in the mapper
//   shuffled-segfault                     in the mapper of a job that has a reducer
//   map-overflow                          in the mapper: it calls itself without end
//   reduce-abort, rdd-abort               in the reducer; in a function of an RDD
//   map-stand                             in the mapper: it does not end
//   map-eat                               in the mapper: more memory than its container has
//   main-segfault, main-throw, main-exit  in the driver, before any job
//   main-abort, main-value                likewise: as an assert does; the value of a failed call
//   no-open                               a program that never becomes a driver
#include <tusk/mapreduce.h>
#include <tusk/rdd.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace {

int Descend(const volatile char* above) {
  const volatile char here[1024] = {*above};
  return *above == 0 ? 0 : Descend(here) + here[1];
}

void Fail(std::string_view how) {
  if (how == "overflow") ::_exit(Descend("x"));
  if (how == "segfault") {
    std::signal(SIGSEGV, SIG_DFL);  // meant: nothing that a sanitizer should report
    std::raise(SIGSEGV);
  }
  if (how == "throw") throw std::runtime_error("this record is not a number");
  if (how == "abort") std::abort();
  if (how == "exit") ::_exit(7);
  while (how == "stand") ::sleep(1);
  if (how == "eat") {
    std::vector<std::string> eaten;
    for (int mb = 0; mb < 1024; ++mb) eaten.emplace_back(1 << 20, 'x');
    ::sleep(60);
  }
}

class FailingMapper final
    : public tusk::Mapper<int64_t, std::string_view, std::string_view, int64_t> {
 public:
  void Setup(Context& context) override { how_ = context.Option("failing.how").value_or(""); }
  void Map(int64_t, std::string_view line, Context& context) override {
    if (line == "bad") Fail(how_);
    context.Emit(line, 1);
  }

 private:
  std::string how_;
};

struct FailingJob {
  using Input = tusk::TextInput;
  using Mapper = FailingMapper;
  using Output = tusk::TextOutput;
};

struct KeepKeys final : tusk::Reducer<std::string_view, int64_t, std::string_view, int64_t> {
  void Reduce(std::string_view key, Values&, Context& context) override {
    if (key == "one" && context.Option("failing.how") == "reduce-abort") Fail("abort");
    context.Emit(key, 1);
  }
};

struct ShuffledJob : FailingJob {
  using Reducer = KeepKeys;
};

int AbortInRdd(int argc, char** argv) {
  auto session = tusk::Session::Open(argc, argv);
  const auto lines = session.TextFile(session.args().at(1)).Filter([](const auto& line) {
    if (line == "bad") Fail("abort");
    return true;
  });
  return session.Finish(lines.Count().status());
}

}  // namespace

int main(int argc, char** argv) {
  const std::string how = argc > 1 ? argv[1] : "";
  if (how == "no-open") return 0;
  if (how == "rdd-abort") return AbortInRdd(argc, argv);
  auto program = tusk::Program::Open(argc, argv);
  if (how == "main-value") program.Print(*program.file_system().ReadFile("/no-such-file"));
  if (how.starts_with("main-")) Fail(how.substr(5));
  const bool shuffled = how.starts_with("shuffled-") || how == "reduce-abort";
  auto job =
      shuffled ? program.NewJob<ShuffledJob>("failing") : program.NewJob<FailingJob>("failing");
  if (shuffled || how.starts_with("map-")) job.Set("failing.how", how.substr(how.find('-') + 1));
  if (how == "reduce-abort") job.Set("failing.how", how);
  job.AddInput(program.args().at(1));
  job.SetOutput(program.args().at(2));
  return program.Finish(job.Run());
}
