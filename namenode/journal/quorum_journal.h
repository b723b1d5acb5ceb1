// The edit log on 2f+1 JournalNodes: what a majority has on its disks is safe, whoever fails.
//
//   TakeEpoch: ask a majority -> have them promise a new epoch -> the turn begins
//   Recover:   read the end of the log from the newest of them -> bring it, and a first record of
//              our own, to a majority -> the log is open
//   Append:    to all; done once a majority has it
//
// An edit of an older epoch counts only together with a first one of the newest: until then another
// journal may hold a newer log without it. So Recover writes that record itself
// (QuorumJournalOptions::first_record) and answers its txid: whoever has applied everything up to
// there may answer clients. Where Append says kFenced, the newer writer may have kept the batch.
//
// The turn rests on votes of a majority, each for as long as its journal says, counted from when we
// asked; every request renews them. When they run out we give them all back, wait and ask again. If
// none of a new majority has a newer log, nobody has written meanwhile, and the turn goes on under a
// newer epoch; else it is over. In the same way a journal that has promised a newer epoch to a
// candidate who failed is won back while all others go on.
//
// A journal that does not answer, or whose disk is full, is left behind: only the newest edits are
// kept for it, and further ones it reads from a peer. One that has lost its disk does not count
// until it holds everything again and a majority of the others has noted a membership with its new
// id: what it promised before is void from then on.
//
// Owns:    the ways to the journals, the newest edits. Borrows clock and timer.
// Threads: thread-safe. Callbacks come on the threads of the peers and the timer, without a lock.
// Fails:   TakeEpoch with kUnavailable and what each journal said; kFailedPrecondition when that will
//          not change.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/clock.h"
#include "common/base/random.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/mutex.h"
#include "common/concurrent/timer.h"
#include "namenode/edits/journal.h"
#include "namenode/journal/edit_window.h"
#include "namenode/journal/journal_peer.h"
#include "namenode/journal/quorum_reader.h"

namespace tusk::namenode {

struct QuorumJournalOptions {
  std::string cluster_id;
  std::string process;                           // unlike that of any other process, now or ever
  std::string first_record;                      // payload of an edit that changes nothing
  Duration patience = std::chrono::seconds(30);  // of TakeEpoch, while others hold the votes
  Duration round = std::chrono::seconds(1);      // for a majority to answer a candidate
  Duration heartbeat = std::chrono::milliseconds(250);
  Duration tick = std::chrono::milliseconds(20);
  // Of a candidate that failed; drawn anew each time. While another writer holds the votes a quarter
  // of it: then nobody competes.
  Duration shortest_wait = std::chrono::milliseconds(100);
  Duration longest_wait = std::chrono::milliseconds(500);
  size_t window_bytes = 32 << 20;  // of edits kept for journals that lag
  size_t message_bytes = 1 << 20;  // of edits sent at once
  // A batch of so many edits shows load. It goes to a majority at once and to the others with the
  // next tick, together with all since: they are spared most of their syncs.
  int64_t crowded_edits = 8;
};

// How often what happened, since the start.
struct QuorumCounters {
  int64_t turns = 0;        // begun
  int64_t failed_asks = 0;  // candidacies that ended before anything was changed
  int64_t failed_votes = 0;
  int64_t lapses = 0;      // the votes ran out
  int64_t continued = 0;   // the turn went on under a newer epoch
  int64_t lost = 0;        // another writer was there
  int64_t tails = 0;       // recoveries that found edits not known to be committed
  int64_t catch_ups = 0;   // journals sent to a peer
  int64_t admissions = 0;  // journals that count again
};

class QuorumJournal final : public Journal {
 public:
  QuorumJournal(QuorumJournalOptions options, std::vector<std::unique_ptr<JournalPeer>> journals,
                const Clock* clock, Timer* timer, Random random);
  // Gives nothing back: see GiveUp.
  ~QuorumJournal() override;

  // Begins a turn; during one, goes on with it under a newer epoch.
  void TakeEpoch(uint64_t above, std::function<void(StatusOr<uint64_t>)> done) override
      EXCLUDES(mu_);
  void Recover(TxId known, std::function<void(StatusOr<TxId>)> done) override EXCLUDES(mu_);
  // What a majority has, also without a turn.
  void Read(TxId after, std::function<void(StatusOr<LoggedEdits>)> done) override EXCLUDES(mu_);
  void Append(JournalBatch batch, std::function<void(Status)> done) override EXCLUDES(mu_);
  void PurgeUpTo(TxId last) override EXCLUDES(mu_);
  JournalObstacle obstacle() const override EXCLUDES(mu_);
  // A majority is.
  bool low_on_room() const override EXCLUDES(mu_);

  // Takes no lock.
  bool HoldsLease() const override;
  void GiveUp() override EXCLUDES(mu_);
  void Hurry() override EXCLUDES(mu_);
  bool turns_last() const override { return true; }

  QuorumCounters counters() const EXCLUDES(mu_);

 private:
  // What is to be done once the lock is free: calls, callbacks, log lines.
  using Outbox = std::vector<std::function<void()>>;

  enum class Turn : uint8_t { kNone, kBegun, kReadingTail, kOpen };
  enum class Phase : uint8_t { kNone, kAsking, kPromising, kWaiting };
  enum class Vote : uint8_t { kOpen, kYes, kNo };

  struct Member {
    JournalPeer* peer = nullptr;  // constant
    bool known = false;           // has ever answered
    JournalState state;           // the newest it has told
    int64_t told_state = 0;       // number of the call that it answered with it
    int64_t learnt = 0;           // calls after this one reach the directory that we know
    std::string trouble;          // why it does not take part; empty: it does
    bool foreign = false;         // it belongs to another cluster

    Vote vote = Vote::kOpen;  // in the candidacy under way
    bool elected = false;     // this turn began with its vote
    JournalState promise;     // its state when it gave its vote
    TimePoint vote_until;     // by our clock, margin included

    TxId held;             // its log is ours up to here
    TxId coming;           // the last edit of the append under way
    TxId told_committed;   // newest that it has heard of
    int64_t busy = 0;      // number of the append under way; 0: none
    TimePoint next;        // nothing is sent before
    TimePoint next_beat;   // something is sent then, if only a sign of life
    bool refuses = false;  // it has promised a newer epoch
    TxId owed;             // what it has to hold before it is admitted; 0: not decided yet
  };

  // What was asked, for its answer.
  struct Sent {
    JournalRequest::Kind kind = JournalRequest::Kind::kAsk;
    int64_t number = 0;
    TimePoint at;
    int64_t turn = 0;       // turns_ of then
    int64_t candidacy = 0;  // 0: none
    uint64_t epoch = 0;
    TxId last;  // edits up to here are on its disk if it says yes
    TxId committed;
  };

  struct Candidacy {
    Phase phase = Phase::kNone;
    int64_t number = 0;
    uint64_t epoch = 0;  // asked for
    uint64_t above = 0;
    TimePoint until;                               // of the phase
    TimePoint give_up_at;                          // for `done`
    std::function<void(StatusOr<uint64_t>)> done;  // empty: nobody waits
  };

  struct Recovery {
    EditPosition end;
    size_t source = 0;  // index of the journal with the newest log
    bool busy = false;
    TimePoint next;
    TimePoint give_up_at;  // unless more has come
    std::function<void(StatusOr<TxId>)> done;
  };

  size_t majority() const { return peers_.size() / 2 + 1; }
  static void Run(const Outbox& out);
  // Why a journal does not take part; empty: it does.
  static std::string Refusal(const JournalAnswer& answer);
  static Status Fenced();
  void Tick() EXCLUDES(mu_);
  void CallLocked(size_t i, JournalRequest request, Sent sent, Outbox* out) REQUIRES(mu_);
  void OnAnswer(size_t i, const Sent& sent, const StatusOr<JournalAnswer>& answer) EXCLUDES(mu_);
  // False for the word of a directory that is gone.
  bool NoteStateLocked(size_t i, const Sent& sent, const JournalState& state) REQUIRES(mu_);

  // quorum_election.cc: how a turn begins, goes on and ends.
  void AskLocked(Outbox* out) REQUIRES(mu_);
  void PromiseLocked(Outbox* out) REQUIRES(mu_);
  void OnVoteLocked(size_t i, const Sent& sent, bool current, const StatusOr<JournalAnswer>& answer,
                    Outbox* out) REQUIRES(mu_);
  bool VotesForUsLocked(const Member& member) const REQUIRES(mu_);
  void CountVotesLocked(Outbox* out) REQUIRES(mu_);
  void WonLocked(Outbox* out) REQUIRES(mu_);
  void RenewLocked() REQUIRES(mu_);
  void FailedLocked(Outbox* out) REQUIRES(mu_);
  void LapsedLocked(Outbox* out) REQUIRES(mu_);
  bool IsLostLocked() const REQUIRES(mu_);
  void EndTurnLocked(const Status& why, Outbox* out) REQUIRES(mu_);
  void ReleaseLocked(uint64_t epoch, Outbox* out) REQUIRES(mu_);
  void WaitLocked(int divisor) REQUIRES(mu_);
  Status CheckAreOursLocked() const REQUIRES(mu_);
  Status NoMajorityLocked() const REQUIRES(mu_);
  TimePoint LeaseUntilLocked() const REQUIRES(mu_);
  void PublishLeaseLocked() REQUIRES(mu_);

  // quorum_recovery.cc: the end of the log, and reading.
  void ReadTailLocked(Outbox* out) REQUIRES(mu_);
  void OnTail(int64_t turn, size_t i, const StatusOr<JournalEdits>& edits) EXCLUDES(mu_);
  void OpenLocked(Outbox* out) REQUIRES(mu_);

  // quorum_journal.cc: edits to the journals.
  void FeedAllLocked(bool tick, Outbox* out) REQUIRES(mu_);
  bool MajorityIsFedLocked() const REQUIRES(mu_);
  void FeedLocked(size_t i, bool tick, Outbox* out) REQUIRES(mu_);
  void OnAppendedLocked(size_t i, const Sent& sent, bool current,
                        const StatusOr<JournalAnswer>& answer, Outbox* out) REQUIRES(mu_);
  void CommitLocked(Outbox* out) REQUIRES(mu_);
  std::string SourceForLocked(size_t i) const REQUIRES(mu_);

  // quorum_admission.cc: who counts towards a majority.
  // `told` is its state now, or when it gave its vote.
  bool CountsLocked(const Member& member, const JournalState& told) const REQUIRES(mu_);
  // The first member that answers with this id; null when there is none.
  const Member* FindLocked(const std::string& id) const REQUIRES(mu_);
  void AdmitLocked(size_t i, Outbox* out) REQUIRES(mu_);

  // Constant after construction.
  const QuorumJournalOptions options_;
  const Clock* const clock_;
  const std::vector<std::unique_ptr<JournalPeer>> peers_;
  ForeignJournals foreign_;
  QuorumReader reader_;

  mutable Mutex mu_;
  std::vector<Member> members_ GUARDED_BY(mu_);  // as many as ever
  Random random_ GUARDED_BY(mu_);
  int64_t calls_ GUARDED_BY(mu_) = 0;
  uint64_t highest_epoch_ GUARDED_BY(mu_) = 0;  // that any journal has told
  Membership membership_ GUARDED_BY(mu_);       // the newest that we know

  Candidacy candidacy_ GUARDED_BY(mu_);
  int64_t turns_ GUARDED_BY(mu_) = 0;
  std::string process_ GUARDED_BY(mu_);  // of this turn
  Turn turn_ GUARDED_BY(mu_) = Turn::kNone;
  bool lapsed_ GUARDED_BY(mu_) = false;      // the votes were given back, the turn may go on
  uint64_t epoch_ GUARDED_BY(mu_) = 0;       // that a majority has promised
  uint64_t told_epoch_ GUARDED_BY(mu_) = 0;  // that the caller knows, and puts into frames
  uint64_t asked_ GUARDED_BY(mu_) = 0;       // highest epoch that this process has asked for
  int64_t released_at_ GUARDED_BY(mu_) = 0;  // answers to calls up to this one renew no vote

  EditWindow window_ GUARDED_BY(mu_);
  bool begins_ GUARDED_BY(mu_) = false;  // the log holds nothing but what is in the window
  TxId first_ GUARDED_BY(mu_);           // the first edit of this turn
  TxId committed_ GUARDED_BY(mu_);
  TxId purge_ GUARDED_BY(mu_);
  TxId append_last_ GUARDED_BY(mu_);
  bool crowded_ GUARDED_BY(mu_) = false;                     // the last batch was
  std::function<void(Status)> append_done_ GUARDED_BY(mu_);  // empty: no Append is under way
  bool older_than_image_ GUARDED_BY(mu_) = false;            // as Recover has found the log
  Recovery recovery_ GUARDED_BY(mu_);
  QuorumCounters counters_ GUARDED_BY(mu_);

  std::atomic<TimePoint> lease_until_{TimePoint()};  // of a turn that goes on; changes under mu_
  const std::shared_ptr<WorkGuard> guard_ = std::make_shared<WorkGuard>();  // answers outlive us
  TimerHandle timer_;                                                       // last
};

}  // namespace tusk::namenode
