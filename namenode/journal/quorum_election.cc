// How a turn of writing begins, goes on and ends: quorum_journal.h.
#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "namenode/journal/quorum_journal.h"

namespace tusk::namenode {
void QuorumJournal::TakeEpoch(uint64_t above, std::function<void(StatusOr<uint64_t>)> done) {
  Outbox out;
  {
    MutexLock lock(mu_);
    candidacy_.above = above;
    candidacy_.done = std::move(done);
    candidacy_.give_up_at = clock_->Now() + options_.patience;
    if (turn_ == Turn::kNone) {
      // Late words of an earlier turn must not pass for ours.
      process_ = options_.process + "." + std::to_string(++turns_);
      for (Member& member : members_) {
        member.held = member.told_committed = member.owed = TxId(0);
        member.vote_until = TimePoint();
        member.elected = member.refuses = false;
        member.busy = 0;
      }
    }
    if (!lapsed_) AskLocked(&out);
  }
  Run(out);
}

void QuorumJournal::GiveUp() {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (turn_ == Turn::kNone && candidacy_.phase == Phase::kNone) return;
    EndTurnLocked(CancelledError("the NameNode gives the edit log up"), &out);
  }
  Run(out);
}

void QuorumJournal::Hurry() {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (candidacy_.phase == Phase::kWaiting || candidacy_.phase == Phase::kAsking) AskLocked(&out);
  }
  Run(out);
}

// ---- candidacy ---------------------------------------------------------------------------------

void QuorumJournal::AskLocked(Outbox* out) {
  candidacy_.phase = Phase::kAsking;
  candidacy_.until = clock_->Now() + options_.round;
  ++candidacy_.number;
  for (size_t i = 0; i < members_.size(); ++i) {
    members_[i].vote = Vote::kOpen;
    CallLocked(i, {.kind = JournalRequest::Kind::kAsk}, {.candidacy = candidacy_.number}, out);
  }
}

void QuorumJournal::PromiseLocked(Outbox* out) {
  candidacy_.phase = Phase::kPromising;
  candidacy_.until = clock_->Now() + options_.round;
  ++candidacy_.number;
  asked_ = candidacy_.epoch = std::max({highest_epoch_, asked_, candidacy_.above}) + 1;
  for (size_t i = 0; i < members_.size(); ++i) {
    members_[i].vote = Vote::kOpen;
    CallLocked(i, {.kind = JournalRequest::Kind::kPromise, .epoch = candidacy_.epoch},
               {.candidacy = candidacy_.number}, out);
  }
}

void QuorumJournal::OnVoteLocked(size_t i, const Sent& sent, bool current,
                                 const StatusOr<JournalAnswer>& answer, Outbox* out) {
  Member& member = members_[i];
  const bool yes = current && answer->verdict == JournalVerdict::kOk;
  if (sent.candidacy == 0) {  // it had refused us, and no longer does
    if (yes && member.refuses && turn_ != Turn::kNone && !lapsed_ &&
        candidacy_.phase == Phase::kNone) {
      AskLocked(out);
    }
    return;
  }
  if (sent.candidacy != candidacy_.number || candidacy_.phase == Phase::kNone ||
      candidacy_.phase == Phase::kWaiting) {
    // A vote that came too late is given back, but for one that renews what we hold.
    if (yes && sent.kind == JournalRequest::Kind::kPromise && sent.epoch > epoch_ &&
        sent.turn == turns_ && (turn_ == Turn::kNone || lapsed_)) {
      CallLocked(i, {.kind = JournalRequest::Kind::kRelease, .epoch = sent.epoch}, {}, out);
    }
    return;
  }
  member.trouble = answer.ok() ? Refusal(*answer) : answer.status().message();
  member.vote = yes ? Vote::kYes : Vote::kNo;
  if (member.vote == Vote::kYes) member.promise = answer->state;
  CountVotesLocked(out);
}

// What was promised under an older number of the membership is void.
bool QuorumJournal::VotesForUsLocked(const Member& member) const {
  return member.vote == Vote::kYes && CountsLocked(member, member.promise) &&
         (candidacy_.phase == Phase::kAsking ||
          member.promise.membership.number == membership_.number);
}

void QuorumJournal::CountVotesLocked(Outbox* out) {
  size_t yes = 0;
  size_t no = 0;
  for (const Member& member : members_) {
    if (VotesForUsLocked(member)) {
      ++yes;
    } else if (member.vote != Vote::kOpen) {
      ++no;
    }
  }
  if (yes >= majority()) {
    candidacy_.phase == Phase::kAsking ? PromiseLocked(out) : WonLocked(out);
  } else if (no > members_.size() - majority()) {
    FailedLocked(out);
  }
}

void QuorumJournal::WonLocked(Outbox* out) {
  if (turn_ == Turn::kReadingTail || turn_ == Turn::kOpen) {
    // Who has written meanwhile has left a newer log on one of them.
    const EditPosition end = turn_ == Turn::kOpen ? window_.last() : recovery_.end;
    for (const Member& member : members_) {
      if (VotesForUsLocked(member) && IsNewer(member.promise.last, end))
        return EndTurnLocked(Fenced(), out);
    }
    ++counters_.continued;
    if (turn_ == Turn::kOpen) RenewLocked();
  } else {
    if (turn_ == Turn::kNone) ++counters_.turns;
    turn_ = Turn::kBegun;
    for (Member& member : members_) member.elected = VotesForUsLocked(member);
  }
  lapsed_ = false;
  epoch_ = candidacy_.epoch;
  const TimePoint now = clock_->Now();
  candidacy_.phase = Phase::kNone;
  for (Member& member : members_) {
    member.refuses = false;
    member.next = now;
    member.next_beat = now + options_.heartbeat;
  }
  if (candidacy_.done != nullptr) {
    told_epoch_ = epoch_;
    out->push_back([done = std::exchange(candidacy_.done, nullptr), epoch = epoch_] {
      LOG_INFO("the edit log is ours epoch={}", epoch);
      done(epoch);
    });
  }
  FeedAllLocked(/*tick=*/false, out);
}

// Our edits that are not known to be committed are logged again under the new epoch: it is the last
// one's epoch that says which log is the newest. Those of writers before us are left as they are:
// they may have been acknowledged, and a journal that stops while it replaces them loses them.
void QuorumJournal::RenewLocked() {
  const TxId kept = std::max(committed_, TxId(first_.value() - 1));
  window_.Renew(kept, candidacy_.epoch);
  for (Member& member : members_) member.held = std::min(member.held, kept);
}

// No majority says yes, or not in time.
void QuorumJournal::FailedLocked(Outbox* out) {
  const bool promising = candidacy_.phase == Phase::kPromising;
  ++(promising ? counters_.failed_votes : counters_.failed_asks);
  const bool idle = turn_ == Turn::kNone || lapsed_;
  if (promising && idle) ReleaseLocked(candidacy_.epoch, out);
  // Journals that are all empty stay so until an operator acts, who should hear of it at once.
  const bool unformed = std::ranges::all_of(
      members_, [](const Member& member) { return member.known && !member.state.admitted; });
  const Status why = NoMajorityLocked();
  if (candidacy_.done != nullptr &&
      (unformed || !CheckAreOursLocked().ok() || clock_->Now() >= candidacy_.give_up_at)) {
    out->push_back([done = std::exchange(candidacy_.done, nullptr), why] { done(why); });
  }
  if (lapsed_ || candidacy_.done != nullptr) {
    WaitLocked(promising ? 1 : 4);
  } else {
    candidacy_.phase = Phase::kNone;
  }
}

void QuorumJournal::WaitLocked(int divisor) {
  const auto span = static_cast<uint64_t>((options_.longest_wait - options_.shortest_wait).count());
  candidacy_.phase = Phase::kWaiting;
  const Duration wait =
      options_.shortest_wait + Duration(static_cast<int64_t>(random_.Below(span + 1)));
  candidacy_.until = clock_->Now() + wait / divisor;
}

Status QuorumJournal::CheckAreOursLocked() const {
  if (membership_.number != 0 && membership_.members.size() != members_.size()) {
    return FailedPreconditionError("the quorum has " + std::to_string(membership_.members.size()) +
                                   " JournalNodes, and dfs.namenode.shared.edits.dir names " +
                                   std::to_string(members_.size()) + ": it has to name them all");
  }
  return foreign_.CheckMostAreOurs();
}

Status QuorumJournal::NoMajorityLocked() const {
  RETURN_IF_ERROR(CheckAreOursLocked());
  std::string each;
  for (const Member& member : members_) {
    each += "; " + member.peer->name() + ": " +
            (member.trouble.empty() ? std::string("it is ready") : member.trouble);
  }
  return UnavailableError("no majority of the JournalNodes lets us write the edit log" + each);
}

// ---- the votes that a turn rests on ------------------------------------------------------------

TimePoint QuorumJournal::LeaseUntilLocked() const {
  std::vector<TimePoint> until;
  for (const Member& member : members_) {
    if (CountsLocked(member, member.state)) until.push_back(member.vote_until);
  }
  if (until.size() < majority()) return TimePoint();
  std::sort(until.begin(), until.end(), std::greater<>());
  return until[majority() - 1];
}

void QuorumJournal::PublishLeaseLocked() {
  lease_until_ = turn_ != Turn::kNone && !lapsed_ ? LeaseUntilLocked() : TimePoint();
}

bool QuorumJournal::HoldsLease() const {
  return clock_->Now() < lease_until_.load();
}

// Given back, never renewed: the journals may hear us while we do not hear them, and would keep
// everybody else away for ever.
void QuorumJournal::LapsedLocked(Outbox* out) {
  ++counters_.lapses;
  lapsed_ = true;
  out->push_back([] { LOG_WARN("no majority of the JournalNodes answers: waiting for them"); });
  ReleaseLocked(asked_, out);
  WaitLocked(1);
}

void QuorumJournal::ReleaseLocked(uint64_t epoch, Outbox* out) {
  released_at_ = calls_;
  for (size_t i = 0; i < members_.size(); ++i) {
    members_[i].vote_until = TimePoint();
    CallLocked(i, {.kind = JournalRequest::Kind::kRelease, .epoch = epoch}, {}, out);
  }
  PublishLeaseLocked();
}

// Whether too many journals have promised a newer epoch to others.
bool QuorumJournal::IsLostLocked() const {
  const auto gone = std::count_if(members_.begin(), members_.end(), [&](const Member& member) {
    return member.known && member.state.process != process_ && member.state.epoch > epoch_;
  });
  return members_.size() - static_cast<size_t>(gone) < majority();
}

void QuorumJournal::EndTurnLocked(const Status& why, Outbox* out) {
  if (turn_ != Turn::kNone && why.reason() == Reason::kFenced) ++counters_.lost;
  ReleaseLocked(asked_, out);
  turn_ = Turn::kNone;
  lapsed_ = begins_ = false;
  epoch_ = 0;
  candidacy_.phase = Phase::kNone;
  window_.Begin({});
  recovery_.busy = false;
  if (append_done_ != nullptr) {
    out->push_back([done = std::exchange(append_done_, nullptr), why] { done(why); });
  }
  if (recovery_.done != nullptr) {
    out->push_back([done = std::exchange(recovery_.done, nullptr), why] { done(why); });
  }
  if (candidacy_.done != nullptr) {
    out->push_back([done = std::exchange(candidacy_.done, nullptr), why] { done(why); });
  }
}

}  // namespace tusk::namenode
