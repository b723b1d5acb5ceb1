// Gives each application of a secure cluster a token that ends with it.
//
// Every second it compares the running applications with their tokens: it renews these, revokes those
// of ended applications, and kills the applications whose owner or token was revoked.
//
// Owns:    a thread, which makes all calls to the NameNode. So a revocation cannot overtake an issue.
//          Borrows the rest.
// Threads: thread-safe. `done` is called once, usually on that thread.
// On disk: nothing. A new term finds the tokens in the NameNode's registry, by their labels.
// Fails:   with kRetriable while the NameNode cannot issue tokens.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/concurrent/thread_pool.h"
#include "common/concurrent/timer.h"
#include "yarnlite/resourcemanager/resource_manager.h"
#include "yarnlite/rpc/call_guard.h"

namespace tusk::yarnlite {

// Whether this cluster has signed the token, even if it is no longer valid.
bool IsSignedByCluster(const ServerSecurity& security, const Token& token);

struct JobTokenOptions {
  Configuration conf;
  Duration renew_interval{0};
  // Blocks until ResourceManager::WhenDurable has answered.
  std::function<Status()> await_durable;
};

class JobTokens {
 public:
  using Done = std::function<void(const Status&)>;
  struct Caller {
    User user;
    std::string token_identifier;  // of the login
  };

  JobTokens(JobTokenOptions options, ResourceManager* core, const ServerSecurity* security,
            const CallGuard* guard, const Clock* clock, Timer* timer);
  ~JobTokens() { Stop(); }

  // Submits the application with its own token in the place of all tokens of this cluster.
  void Submit(const Caller& caller, ApplicationSubmission submission, Done done);
  // For the owner of an unmanaged application: the credentials image with its token and attempt key.
  void GetMasterCredentials(const Caller& caller, const ApplicationId& id, std::string* image,
                            Done done);
  // Later calls fail.
  void Stop() EXCLUDES(mu_);

 private:
  struct Job {
    std::string owner;
    std::optional<TokenClaims> claims;
    TimePoint renew_at{};
    std::optional<TimePoint> revoke_at;  // set once its application is not running
  };

  void Post(std::function<Status()> work, Done done) EXCLUDES(mu_);
  bool IsStopped() const EXCLUDES(mu_);

  // The rest runs on the thread.
  Status SubmitNow(const Caller& caller, ApplicationSubmission submission);
  StatusOr<Credentials> IssueFor(const Caller& caller, const ApplicationId& id);
  // Renews the application's token if it has one.
  StatusOr<Credentials> Issue(const ApplicationId& id, const std::string& owner);
  void Tick();
  Status Reconcile();
  Status LoadRegistry();
  Status RenewIfDue(const ApplicationId& id, const std::string& owner);
  Status RevokeEnded(const std::map<ApplicationId, std::string>& running, TimePoint deadline);
  void Kill(const ApplicationId& id, const std::string& why);

  // Constant after construction.
  const JobTokenOptions options_;
  ResourceManager* const core_;
  const ServerSecurity* const security_;
  RevocationPoller* const revocations_;
  const CallGuard* const guard_;
  const Clock* const clock_;

  // Only the thread uses these.
  std::map<ApplicationId, Job> jobs_;
  int64_t loaded_term_ = 0;
  bool last_tick_failed_ = false;

  std::atomic<bool> tick_is_posted_ = false;
  mutable Mutex mu_;
  bool stopped_ GUARDED_BY(mu_) = false;
  ThreadPool thread_{"rm-tokens", 1};
  TimerHandle tick_;
};

}  // namespace tusk::yarnlite
