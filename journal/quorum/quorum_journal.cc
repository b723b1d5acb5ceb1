#include "journal/quorum/quorum_journal.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/fault/planted_bug.h"

namespace tusk::journal {
namespace {

PLANTED_BUG(kAnswersEarly, "planted.journal_answers_early");

}  // namespace

QuorumJournal::QuorumJournal(QuorumJournalOptions options,
                             std::vector<std::unique_ptr<JournalPeer>> journals, const Clock* clock,
                             Timer* timer, Random random)
    : options_(std::move(options)),
      clock_(clock),
      peers_(std::move(journals)),
      foreign_(peers_.size(), options_.writer),
      reader_(&peers_, &foreign_, clock, options_.read_patience),
      roster_(peers_, options_.writer, &foreign_, clock,
              [this, guard = guard_](size_t i, const SentCall& sent, const auto& answer) {
                guard->Wrap([&] { OnAnswer(i, sent, answer); })();
              }),
      election_(&options_, &roster_, &counters_, clock, random),
      feeds_(peers_.size()) {
  timer_ = timer->Every(options_.tick, [this] { Tick(); });
}

QuorumJournal::~QuorumJournal() {
  timer_.Cancel();
  guard_->Stop();
}

Status QuorumJournal::Fenced() const {
  return AbortedError(
      std::string("another ") + options_.writer.name + " has taken over the edit log",
      Reason::kFenced);
}

void QuorumJournal::Run(const Outbox& out) {
  for (const auto& work : out) work();
}

void QuorumJournal::Tick() {
  Outbox out;
  {
    MutexLock lock(mu_);
    election_.Tick(&out);
    if (log_ == Log::kReadingTail && !recovery_.busy && clock_->Now() >= recovery_.next) {
      ReadTailLocked(&out);
    }
    FeedAllLocked(/*tick=*/true, &out);
  }
  Run(out);
  reader_.Tick();
}

// The roster does not hear of it: its state is older than that of the request which it has overtaken.
void QuorumJournal::OnRenewal(size_t i, const SentCall& sent,
                              const StatusOr<JournalAnswer>& answer) {
  if (!answer.ok() || answer->verdict != JournalVerdict::kOk) return;
  Outbox out;
  {
    MutexLock lock(mu_);
    if (answer->state.member != roster_[i].state.member) return;
    if (election_.HandleRenewal(i, sent, answer->state.lease, &out)) WonLocked(&out);
    lease_until_ = election_.LeaseUntil();
  }
  Run(out);
}

void QuorumJournal::OnAnswer(size_t i, const SentCall& sent,
                             const StatusOr<JournalAnswer>& answer) {
  if (sent.kind == JournalRequest::Kind::kRenew) return OnRenewal(i, sent, answer);
  if (answer.ok()) reader_.Heard(i);
  Outbox out;
  {
    MutexLock lock(mu_);
    Feed& feed = feeds_[i];
    const QuorumRoster::Heard heard = roster_.Hear(i, sent, answer);
    if (heard == QuorumRoster::Heard::kNewDirectory) {
      feed.held = feed.told_committed = feed.owed = TxId(0);
      election_.ForgetVote(i);
    }
    const bool current = heard != QuorumRoster::Heard::kNothing;
    const bool yes = current && answer->verdict == JournalVerdict::kOk;
    if (yes) election_.RenewVote(i, sent, answer->state.lease);
    if (feed.busy == sent.number) feed.busy = 0;
    if (sent.round != 0) {
      if (election_.TakeVote(i, sent, yes, answer, &out)) WonLocked(&out);
    } else if (sent.kind == JournalRequest::Kind::kAsk) {
      if (yes && feed.refuses) election_.WinBack(&out);
    } else if (sent.kind != JournalRequest::Kind::kRelease && sent.turn == election_.turn()) {
      OnAppendedLocked(i, sent, current, answer, &out);
    }
    if (election_.IsLost()) EndTurnLocked(Fenced(), &out);
    lease_until_ = election_.LeaseUntil();
  }
  Run(out);
}

// ---- turns -------------------------------------------------------------------------------------

void QuorumJournal::TakeEpoch(uint64_t above, std::function<void(StatusOr<uint64_t>)> done) {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (!election_.has_turn()) std::ranges::fill(feeds_, Feed());
    election_.Stand(above, std::move(done), &out);
  }
  Run(out);
}

void QuorumJournal::GiveUp() {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (!election_.has_turn() && !election_.standing()) return;
    EndTurnLocked(
        CancelledError(std::string("the ") + options_.writer.name + " gives the edit log up"),
        &out);
  }
  Run(out);
}

void QuorumJournal::Hurry() {
  Outbox out;
  {
    MutexLock lock(mu_);
    election_.Hurry(&out);
  }
  Run(out);
}

bool QuorumJournal::HoldsLease() const {
  return clock_->Now() < lease_until_.load();
}

void QuorumJournal::WonLocked(Outbox* out) {
  if (log_ == Log::kClosed) {
    election_.NoteElectors();
  } else if (election_.VoterIsAheadOf(log_ == Log::kOpen ? window_.last() : recovery_.end)) {
    return EndTurnLocked(Fenced(), out);  // somebody has written meanwhile
  } else {
    ++counters_.continued;
  }
  election_.Accept(out);
  if (log_ == Log::kOpen) LogAgainLocked();
  const TimePoint now = clock_->Now();
  for (Feed& feed : feeds_) {
    feed.refuses = false;
    feed.next = now;
    feed.next_beat = now + options_.heartbeat;
  }
  FeedAllLocked(/*tick=*/false, out);
}

// Our edits that are not known to be committed are logged again under the new epoch: it is the last
// one's epoch that says which log is the newest. Those of writers before us are left as they are:
// they may have been acknowledged, and a journal that stops while it replaces them loses them.
void QuorumJournal::LogAgainLocked() {
  const TxId kept = std::max(committed_, TxId(first_.value() - 1));
  window_.Renew(kept, election_.epoch());
  for (Feed& feed : feeds_) feed.held = std::min(feed.held, kept);
}

void QuorumJournal::EndTurnLocked(const Status& why, Outbox* out) {
  election_.End(why, out);
  lease_until_ = TimePoint();
  log_ = Log::kClosed;
  begins_ = false;
  window_.Begin({});
  recovery_.busy = false;
  if (append_done_ != nullptr) {
    out->push_back([done = std::exchange(append_done_, nullptr), why] { done(why); });
  }
  if (recovery_.done != nullptr) {
    out->push_back([done = std::exchange(recovery_.done, nullptr), why] { done(why); });
  }
}

// ---- edits to the journals ---------------------------------------------------------------------

void QuorumJournal::Append(JournalBatch batch, std::function<void(Status)> done) {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (log_ != Log::kOpen) {
      out.push_back([done = std::move(done), why = Fenced()] { done(why); });
    } else if (batch.first != TxId(window_.last().txid.value() + 1)) {
      // The caller has read edits that are not ours.
      EndTurnLocked(Fenced(), &out);
      out.push_back([done = std::move(done), why = Fenced()] { done(why); });
    } else {
      CHECK(append_done_ == nullptr);
      if (election_.epoch() != election_.told_epoch())
        batch.frames = WithEpoch(batch.frames, TxId(0), election_.epoch());
      CHECK(window_.Add(batch.frames));
      append_last_ = batch.last;
      if (batch.last.value() - batch.first.value() + 1 >= options_.crowded_edits) {
        crowded_until_ = clock_->Now() + options_.tick;
      }
      append_done_ = std::move(done);
      FeedAllLocked(/*tick=*/false, &out);
    }
  }
  Run(out);
}

void QuorumJournal::PurgeUpTo(TxId last) {
  MutexLock lock(mu_);
  purge_ = std::max(purge_, last);
}

// What one journal was allowed to purge is not needed, though others may still have it.
TxId QuorumJournal::purged_up_to() const {
  MutexLock lock(mu_);
  int64_t first = 1;
  for (size_t i = 0; i < roster_.size(); ++i) {
    if (roster_.Counts(i)) first = std::max(first, roster_[i].state.first.value());
  }
  return TxId(first - 1);
}

JournalObstacle QuorumJournal::obstacle() const {
  MutexLock lock(mu_);
  if (older_than_image_ || !roster_.CheckAreOurs().ok()) return JournalObstacle::kWrongLog;
  return reader_.met_purged() ? JournalObstacle::kEditsPurged : JournalObstacle::kPassing;
}

bool QuorumJournal::reachable() const {
  MutexLock lock(mu_);
  return roster_.MajorityAnswers();
}

bool QuorumJournal::low_on_room() const {
  MutexLock lock(mu_);
  const auto low = std::ranges::count_if(roster_.members(), [](const auto& member) {
    return member.known && member.state.low_on_room;
  });
  return feeds_.size() - static_cast<size_t>(low) < majority();
}

QuorumCounters QuorumJournal::counters() const {
  MutexLock lock(mu_);
  return counters_;
}

std::vector<JournalStatus> QuorumJournal::Statuses() const {
  MutexLock lock(mu_);
  const bool writes = log_ == Log::kOpen;
  TxId committed = writes ? committed_ : TxId(0);
  for (const QuorumRoster::Member& member : roster_.members()) {
    if (!writes) committed = std::max(committed, member.state.committed);
  }
  std::vector<JournalStatus> statuses;
  for (size_t i = 0; i < feeds_.size(); ++i) {
    const QuorumRoster::Member& member = roster_[i];
    const bool failed = member.failed > member.told_state;
    statuses.push_back({.name = member.peer->name(),
                        .error = failed ? member.error : "",
                        .foreign = failed && member.foreign,
                        .known = member.known,
                        .counts = member.known && roster_.Counts(i),
                        .state = member.state,
                        .held = writes ? feeds_[i].held : member.state.last.txid,
                        .committed = committed});
  }
  return statuses;
}

// `last` is the last edit that the request carries.
void QuorumJournal::SendLocked(size_t i, JournalRequest request, TxId last, Outbox* out) {
  election_.Call(i, std::move(request), {.last = last}, out);
  feeds_[i].busy = roster_.last_call();
  feeds_[i].coming = last;
}

void QuorumJournal::FeedAllLocked(bool tick, Outbox* out) {
  // Those that were quickest with the last batch come first.
  for (const bool quick : {true, false}) {
    for (size_t i = 0; i < feeds_.size(); ++i) {
      if ((feeds_[i].held >= committed_) == quick) FeedLocked(i, tick, out);
    }
  }
}

// Whether a majority has the last edit, or has it on its way.
bool QuorumJournal::MajorityIsFedLocked() const {
  size_t fed = 0;
  for (size_t i = 0; i < feeds_.size(); ++i) {
    const Feed& feed = feeds_[i];
    const TxId upto = std::max(feed.held, feed.busy != 0 ? feed.coming : TxId(0));
    if (upto >= window_.last().txid && roster_[i].trouble.empty() && roster_.Counts(i)) ++fed;
  }
  return fed >= majority();
}

void QuorumJournal::FeedLocked(size_t i, bool tick, Outbox* out) {
  const QuorumRoster::Member& member = roster_[i];
  Feed& feed = feeds_[i];
  const TimePoint now = clock_->Now();
  if (!election_.has_votes()) return;
  if (feed.busy != 0) {
    if (!tick || now < feed.next_beat) return;
    // Its disk is slow, and its vote must outlast that.
    feed.next_beat = now + options_.heartbeat;
    return election_.AskToRenew(i, election_.epoch(), out);
  }
  if (now < feed.next) return;
  if (feed.refuses) {  // won back once it would give its vote
    if (!tick || election_.standing()) return;
    feed.next = now + options_.heartbeat;
    election_.Call(i, {.kind = JournalRequest::Kind::kAsk}, {}, out);
    return;
  }
  if (now < crowded_until_ && !tick && MajorityIsFedLocked()) return;
  JournalRequest request{.kind = JournalRequest::Kind::kAppend, .epoch = election_.epoch()};
  TxId last;
  if (log_ == Log::kOpen && member.known) {
    request.member = member.state.member;
    const TxId before = window_.before().txid;
    if (begins_ && member.state.empty) feed.held = std::max(feed.held, before);
    const bool lags = feed.held < before;
    if (lags) request.catch_up = SourceForLocked(i);
    // It may hold what lies before the window, while no living peer knows that to be committed.
    const bool may_fit = !lags || (member.state.last.txid >= before && now >= feed.next_beat);
    if (may_fit && std::max(feed.held, before) < window_.last().txid) {
      EditWindow::Part part = window_.Behind(feed.held, options_.message_bytes);
      request.before = part.before;
      request.begins = begins_;
      request.frames = std::move(part.frames);
      last = part.last;
    }
    request.committed = std::min(committed_, std::max(feed.held, last));
    request.purge = std::min(purge_, committed_);
    request.log_end = committed_;
  }
  const bool news = tick && feed.told_committed < request.committed;
  if (request.frames.empty() && !news && now < feed.next_beat) return;
  if (!request.catch_up.empty()) ++counters_.catch_ups;
  feed.next_beat = now + options_.heartbeat;
  SendLocked(i, std::move(request), last, out);
}

// The one that knows the most edits to be committed.
std::string QuorumJournal::SourceForLocked(size_t i) const {
  const QuorumRoster::Member* best = nullptr;
  for (const QuorumRoster::Member& member : roster_.members()) {
    if (&member == &roster_[i] || !member.known || !member.trouble.empty()) continue;
    if (best == nullptr || member.state.committed > best->state.committed) best = &member;
  }
  return best == nullptr ? "" : best->peer->name();
}

void QuorumJournal::OnAppendedLocked(size_t i, const SentCall& sent, bool current,
                                     const StatusOr<JournalAnswer>& answer, Outbox* out) {
  Feed& feed = feeds_[i];
  const TimePoint now = clock_->Now();
  if (!answer.ok() || answer->verdict == JournalVerdict::kForeign) {
    roster_.NoteTrouble(i, answer);
    feed.next = now + options_.heartbeat;
    return;
  }
  if (current && election_.has_turn()) {
    const JournalState& state = answer->state;
    roster_.NoteTrouble(i, answer);
    // What is committed there is in our log only as long as the journal has promised nothing to others.
    if (log_ == Log::kOpen && election_.IsLoyal(state)) {
      feed.held = std::max(feed.held, std::min(state.committed, window_.last().txid));
    }
    switch (answer->verdict) {
      case JournalVerdict::kOk:
        if (sent.kind == JournalRequest::Kind::kAdmit) {
          ++counters_.admissions;
          out->push_back([name = peers_[i]->name(), upto = feed.held] {
            LOG_INFO("journal {} holds everything again and counts last_txid={}", name, upto);
          });
        }
        // What was sent under an older epoch was replaced.
        if (sent.epoch == election_.epoch()) feed.held = std::max(feed.held, sent.last);
        feed.told_committed = std::max(feed.told_committed, sent.committed);
        break;
      case JournalVerdict::kMissingEdits:
        feed.held = std::min(state.committed, window_.last().txid);
        break;
      case JournalVerdict::kNewerEpoch:
      case JournalVerdict::kReleased:
        if (sent.epoch == election_.epoch()) feed.refuses = true;
        break;
      case JournalVerdict::kOldMembership:
      case JournalVerdict::kOtherMember:
        break;  // we know better now
      default:
        feed.next = now + options_.heartbeat;
    }
    CommitLocked(out);
    AdmitLocked(i, out);
  }
  FeedLocked(i, /*tick=*/false, out);
}

void QuorumJournal::CommitLocked(Outbox* out) {
  if (log_ != Log::kOpen) return;
  std::vector<TxId> held;
  TxId all_have = window_.last().txid;
  for (size_t i = 0; i < feeds_.size(); ++i) {
    const Feed& feed = feeds_[i];
    if (roster_.Counts(i)) held.push_back(feed.held);
    all_have = std::min(all_have, feed.held);
  }
  const size_t needed = kAnswersEarly.Chosen() ? 1 : majority();
  if (held.size() < needed) return;
  std::sort(held.begin(), held.end(), std::greater<>());
  const TxId reached = held[needed - 1];
  if (reached < first_ || reached <= committed_) return;
  committed_ = reached;

  const TxId before = window_.before().txid;
  window_.Trim(all_have, committed_, options_.window_bytes);
  if (window_.before().txid != before) begins_ = false;
  if (append_done_ != nullptr && committed_ >= append_last_) {
    out->push_back([done = std::exchange(append_done_, nullptr)] { done(Status::Ok()); });
  }
  if (recovery_.done != nullptr) {
    out->push_back(
        [done = std::exchange(recovery_.done, nullptr), first = first_] { done(first); });
  }
}

// A journal with a new directory comes to count, by one step after each of its answers. First its id
// takes the place of the lost one, on a majority of the others: from then on no candidate counts a
// promise of the lost one. Then it has to hold all that the lost one may have helped to commit.
void QuorumJournal::AdmitLocked(size_t i, Outbox* out) {
  const QuorumRoster::Member& member = roster_[i];
  Feed& feed = feeds_[i];
  if (member.state.admitted) feed.owed = TxId(0);
  if (log_ != Log::kOpen || !election_.has_votes() || committed_ < first_ || !member.known ||
      member.state.admitted || feed.busy != 0 || feed.refuses || clock_->Now() < feed.next ||
      roster_.membership().made_in_epoch() > election_.epoch()) {
    return;
  }
  size_t agreeing = 0;
  for (size_t other = 0; other < feeds_.size(); ++other) {
    const JournalState& state = roster_[other].state;
    if (roster_.Counts(other) && !feeds_[other].refuses && election_.IsLoyal(state) &&
        state.membership.number == roster_.membership().number) {
      ++agreeing;
    }
  }
  if (agreeing < majority()) return;
  if (!roster_.membership().Has(member.state.member)) {
    roster_.ReplaceLost(i, election_.epoch());
    for (Feed& other : feeds_) other.next_beat = TimePoint();
    return;
  }
  if (feed.owed == TxId(0)) feed.owed = committed_;
  // A catch-up may have dropped what the journal once confirmed, and then failed to write.
  feed.held = std::min(feed.held, member.state.last.txid);
  if (feed.held < feed.owed) return;
  SendLocked(i,
             {.kind = JournalRequest::Kind::kAdmit,
              .member = member.state.member,
              .epoch = election_.epoch()},
             TxId(0), out);
}

}  // namespace tusk::journal
