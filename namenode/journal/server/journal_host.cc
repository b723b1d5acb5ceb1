#include "namenode/journal/server/journal_host.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "common/base/random.h"
#include "common/concurrent/notification.h"
#include "common/concurrent/thread_pool.h"
#include "namenode/journal/catch_up.h"
#include "namenode/journal/journal_node.h"
#include "namenode/journal/server/journal_codec.h"
#include "namenode/journal/server/line_frame.h"

namespace tusk::namenode {
namespace {

constexpr size_t kMaxJournals = 100;
constexpr size_t kMaxWaiting = 64;  // requests for one journal
// Leaves room for the other fields of the answer.
constexpr size_t kLineReadBytes = kMaxLineBody - 1024;

// Names are folders.
bool IsName(const std::string& name) {
  return !name.empty() && name.size() <= 100 && name.front() != '.' &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                  c == '-' || c == '_' || c == '.';
         });
}

}  // namespace

// One journal. All but the constructor and Stop happens within Serve or Post, one thing at a time.
class JournalHost::Hosted final : public Executor {
 public:
  Hosted(std::string dir, Duration lease, Env* env, const Clock* clock, CatchUp::Dial dial)
      : dir_(std::move(dir)),
        lease_(lease),
        env_(env),
        clock_(clock),
        dial_(std::move(dial)),
        thread_("jn-journal", 1) {}

  void Post(std::function<void()> work) override {
    thread_.Post([this, work = std::move(work)] {
      MutexLock lock(turn_);
      work();
    });
  }
  void Serve(Way way, std::function<StatusOr<std::string>()> answer, const Reply& reply) {
    if (way == Way::kLine && turn_.TryLock()) {
      StatusOr<std::string> result = answer();
      turn_.Unlock();
      return reply(std::move(result));
    }
    if (thread_.queued() >= kMaxWaiting) {
      return reply(ResourceExhaustedError("too many requests wait for the disk of " + dir_));
    }
    Post([answer = std::move(answer), reply] { reply(answer()); });
  }
  void Stop() {
    Notification idle;
    thread_.Post([&] { idle.Notify(); });
    idle.Wait();        // nothing else is asked any more
    catch_up_.reset();  // waits for its own work on the thread
    thread_.Stop();
    node_.reset();
  }

  Status Open() {
    if (node_ != nullptr) return Status::Ok();
    RETURN_IF_ERROR(env_->MakeDirs(dir_));
    ASSIGN_OR_RETURN(
        node_, JournalNode::Open({.log = {.dir = dir_}, .lease = lease_, .new_member = NewUuid()},
                                 env_, clock_));
    const JournalState state = node_->state();
    LOG_INFO("journal is open dir={} last_txid={} counts={}", dir_, state.last.txid,
             state.admitted);
    catch_up_ = std::make_unique<CatchUp>(node_.get(), dial_, this);
    return Status::Ok();
  }

  const JournalRecord& record() const { return node_->record(); }

  StatusOr<std::string> Handle(const JournalRequest& request) {
    RETURN_IF_ERROR(Open());
    const JournalAnswer answer = node_->Handle(request);
    catch_up_->After(request, answer.verdict);
    return PackAnswer(answer);
  }

  StatusOr<std::string> Read(const JournalReadRequest& request, Way way) {
    RETURN_IF_ERROR(Open());
    ASSIGN_OR_RETURN(const JournalEdits edits,
                     node_->Read(request, way == Way::kLine ? kLineReadBytes : SIZE_MAX));
    return PackEdits(edits);
  }

 private:
  const std::string dir_;
  const Duration lease_;
  Env* const env_;
  const Clock* const clock_;
  const CatchUp::Dial dial_;
  Mutex turn_;  // It is held over the disk, so only our own thread waits for it.
  std::unique_ptr<JournalNode> node_;
  ThreadPool thread_;
  std::unique_ptr<CatchUp> catch_up_;
};

JournalHost::JournalHost(std::string dir, Duration lease, Env* env, const Clock* clock, Dial dial)
    : dir_(std::move(dir)), lease_(lease), env_(env), clock_(clock), dial_(std::move(dial)) {}

JournalHost::~JournalHost() {
  Stop();
}

Status JournalHost::Start(const Check& check) {
  ASSIGN_OR_RETURN(const std::vector<DirEntry> entries, env_->List(dir_));
  for (const DirEntry& entry : entries) {
    if (!entry.is_dir || !IsName(entry.name)) continue;
    ASSIGN_OR_RETURN(const std::shared_ptr<Hosted> journal, Find(entry.name));
    Status opened;
    Notification done;
    journal->Post([&] {
      opened = journal->Open();
      if (opened.ok() && check != nullptr) opened = check(entry.name, journal->record());
      done.Notify();
    });
    done.Wait();
    RETURN_IF_ERROR(opened);
  }
  return Status::Ok();
}

StatusOr<std::shared_ptr<JournalHost::Hosted>> JournalHost::Find(const std::string& name) {
  if (!IsName(name)) return InvalidArgumentError("a journal cannot be called \"" + name + "\"");
  MutexLock lock(mu_);
  if (stopped_) return UnavailableError("the JournalNode is stopping");
  std::shared_ptr<Hosted>& journal = journals_[name];
  if (journal == nullptr) {
    if (journals_.size() > kMaxJournals) {
      journals_.erase(name);
      return ResourceExhaustedError("this JournalNode has " + std::to_string(kMaxJournals) +
                                    " journals already");
    }
    const auto dial = [this, name](const std::string& peer) { return dial_(name, peer); };
    journal = std::make_shared<Hosted>(JoinPath(dir_, name), lease_, env_, clock_, dial);
  }
  return journal;
}

void JournalHost::Call(Way way, const std::string& bytes, const Reply& reply) {
  std::string name;
  auto request = UnpackRequest(bytes, &name);
  if (!request.ok()) return reply(request.status());
  const auto journal = Find(name);
  if (!journal.ok()) return reply(journal.status());
  auto shared = std::make_shared<JournalRequest>(*std::move(request));
  (*journal)->Serve(
      way, [hosted = journal->get(), shared] { return hosted->Handle(*shared); }, reply);
}

void JournalHost::Read(Way way, const std::string& bytes, const Reply& reply) {
  std::string name;
  const auto request = UnpackRead(bytes, &name);
  if (!request.ok()) return reply(request.status());
  const auto journal = Find(name);
  if (!journal.ok()) return reply(journal.status());
  (*journal)->Serve(
      way, [hosted = journal->get(), request, way] { return hosted->Read(*request, way); }, reply);
}

void JournalHost::Stop() {
  std::map<std::string, std::shared_ptr<Hosted>> journals;
  {
    MutexLock lock(mu_);
    stopped_ = true;
    journals.swap(journals_);
  }
  for (const auto& [name, journal] : journals) journal->Stop();
}

}  // namespace tusk::namenode
