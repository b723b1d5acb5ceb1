#include "namenode/journal/quorum_journal.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/fault/planted_bug.h"

namespace tusk::namenode {
namespace {

PLANTED_BUG(kAnswersEarly, "planted.journal_answers_early");

}  // namespace

QuorumJournal::QuorumJournal(QuorumJournalOptions options,
                             std::vector<std::unique_ptr<JournalPeer>> journals, const Clock* clock,
                             Timer* timer, Random random)
    : options_(std::move(options)),
      clock_(clock),
      peers_(std::move(journals)),
      foreign_(peers_.size()),
      reader_(&peers_, &foreign_, clock),
      members_(peers_.size()),
      random_(random) {
  for (size_t i = 0; i < peers_.size(); ++i) members_[i].peer = peers_[i].get();
  timer_ = timer->Every(options_.tick, [this] { Tick(); });
}

QuorumJournal::~QuorumJournal() {
  timer_.Cancel();
  guard_->Stop();
}

std::string QuorumJournal::Refusal(const JournalAnswer& answer) {
  switch (answer.verdict) {
    case JournalVerdict::kOk:
      return answer.state.admitted
                 ? ""
                 : "it is empty and does not count yet (a new cluster: tusk namenode "
                   "-initializeSharedEdits; most disks lost: tusk journalnode -replace -force)";
    case JournalVerdict::kVoteGiven:
      return "it has given its vote to " + answer.state.process;
    case JournalVerdict::kNewerEpoch:
      return "it has promised epoch " + std::to_string(answer.state.epoch) + " to " +
             answer.state.process;
    case JournalVerdict::kReleased:
      return "the vote was given back";
    case JournalVerdict::kOldMembership:
      return "another journal has been admitted meanwhile";
    case JournalVerdict::kOtherMember:
      return "its directory is another one now";
    case JournalVerdict::kMissingEdits:
      return "it lacks edits";
    case JournalVerdict::kNotEmpty:
    case JournalVerdict::kForeign:
    case JournalVerdict::kCannotWrite:
      return answer.detail;
  }
  return "it gives an answer that this program does not know";
}

Status QuorumJournal::Fenced() {
  return AbortedError("another NameNode has taken over the edit log", Reason::kFenced);
}

void QuorumJournal::Run(const Outbox& out) {
  for (const auto& work : out) work();
}

void QuorumJournal::Tick() {
  Outbox out;
  {
    MutexLock lock(mu_);
    const TimePoint now = clock_->Now();
    if (turn_ != Turn::kNone && !lapsed_ && now >= LeaseUntilLocked()) LapsedLocked(&out);
    if (candidacy_.phase != Phase::kNone && now >= candidacy_.until) {
      candidacy_.phase == Phase::kWaiting ? AskLocked(&out) : FailedLocked(&out);
    }
    if (turn_ == Turn::kReadingTail && !recovery_.busy && now >= recovery_.next) {
      ReadTailLocked(&out);
    }
    FeedAllLocked(/*tick=*/true, &out);
  }
  Run(out);
}

// ---- calls and answers -------------------------------------------------------------------------

void QuorumJournal::CallLocked(size_t i, JournalRequest request, Sent sent, Outbox* out) {
  request.cluster_id = options_.cluster_id;
  request.process = process_;
  request.membership = membership_;
  sent.kind = request.kind;
  sent.number = ++calls_;
  sent.at = clock_->Now();
  sent.turn = turns_;
  sent.epoch = request.epoch;
  sent.committed = request.committed;
  if (request.kind == JournalRequest::Kind::kAppend ||
      request.kind == JournalRequest::Kind::kAdmit) {
    members_[i].busy = sent.number;
    members_[i].coming = sent.last;
  }
  out->push_back([this, i, sent, request = std::move(request), peer = members_[i].peer,
                  guard = guard_]() mutable {
    peer->Call(std::move(request), [this, i, sent, guard](const StatusOr<JournalAnswer>& answer) {
      guard->Wrap([&] { OnAnswer(i, sent, answer); })();
    });
  });
}

void QuorumJournal::OnAnswer(size_t i, const Sent& sent, const StatusOr<JournalAnswer>& answer) {
  if (answer.ok()) reader_.Heard(i);
  Outbox out;
  {
    MutexLock lock(mu_);
    Member& member = members_[i];
    // What a journal of another cluster has promised, and to whom, is nothing to us.
    member.foreign = answer.ok() && answer->verdict == JournalVerdict::kForeign;
    foreign_.Note(member.peer->name(), member.foreign ? answer->detail : "");
    const bool current = answer.ok() && !member.foreign && NoteStateLocked(i, sent, answer->state);
    if (current && answer->verdict == JournalVerdict::kOk && sent.turn == turns_ &&
        sent.number > released_at_ && sent.kind != JournalRequest::Kind::kAsk &&
        sent.kind != JournalRequest::Kind::kRelease) {
      // An eighth is for clocks that do not run alike.
      member.vote_until = std::max(member.vote_until, sent.at + answer->state.lease * 7 / 8);
    }
    if (member.busy == sent.number) member.busy = 0;
    switch (sent.kind) {
      case JournalRequest::Kind::kAsk:
      case JournalRequest::Kind::kPromise:
        OnVoteLocked(i, sent, current, answer, &out);
        break;
      case JournalRequest::Kind::kAppend:
      case JournalRequest::Kind::kAdmit:
        if (sent.turn == turns_) OnAppendedLocked(i, sent, current, answer, &out);
        break;
      case JournalRequest::Kind::kRelease:
      case JournalRequest::Kind::kForm:
      case JournalRequest::Kind::kRebuild:
        break;
    }
    if (turn_ != Turn::kNone && IsLostLocked()) EndTurnLocked(Fenced(), &out);
    PublishLeaseLocked();
  }
  Run(out);
}

bool QuorumJournal::NoteStateLocked(size_t i, const Sent& sent, const JournalState& state) {
  Member& member = members_[i];
  if (member.known && state.member != member.state.member) {
    // Who answers what was asked after we knew another one is the newer of the two.
    if (sent.number <= member.learnt) return false;
    member.held = member.told_committed = member.owed = TxId(0);
    member.vote_until = TimePoint();
    member.vote = Vote::kNo;
    member.elected = false;
    member.known = false;
  }
  if (!member.known) {
    member.known = true;
    member.learnt = calls_;
    member.told_state = 0;
  }
  if (sent.number > member.told_state) {
    member.told_state = sent.number;
    member.state = state;
  }
  highest_epoch_ = std::max({highest_epoch_, state.epoch, state.last.epoch});
  if (state.membership.number > membership_.number) membership_ = state.membership;
  return true;
}

// ---- edits to the journals ---------------------------------------------------------------------

void QuorumJournal::Append(JournalBatch batch, std::function<void(Status)> done) {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (turn_ != Turn::kOpen) {
      out.push_back([done = std::move(done)] { done(Fenced()); });
    } else if (batch.first != TxId(window_.last().txid.value() + 1)) {
      // The caller has read edits that are not ours.
      EndTurnLocked(Fenced(), &out);
      out.push_back([done = std::move(done)] { done(Fenced()); });
    } else {
      CHECK(append_done_ == nullptr);
      if (epoch_ != told_epoch_) batch.frames = WithEpoch(batch.frames, TxId(0), epoch_);
      CHECK(window_.Add(batch.frames));
      append_last_ = batch.last;
      crowded_ = batch.last.value() - batch.first.value() + 1 >= options_.crowded_edits;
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

JournalObstacle QuorumJournal::obstacle() const {
  MutexLock lock(mu_);
  if (older_than_image_ || !CheckAreOursLocked().ok()) return JournalObstacle::kWrongLog;
  return reader_.met_purged() ? JournalObstacle::kEditsPurged : JournalObstacle::kPassing;
}

bool QuorumJournal::low_on_room() const {
  MutexLock lock(mu_);
  const auto low = std::count_if(members_.begin(), members_.end(), [](const Member& member) {
    return member.known && member.state.low_on_room;
  });
  return members_.size() - static_cast<size_t>(low) < majority();
}

QuorumCounters QuorumJournal::counters() const {
  MutexLock lock(mu_);
  return counters_;
}

void QuorumJournal::FeedAllLocked(bool tick, Outbox* out) {
  // Those that were quickest with the last batch come first.
  for (const bool quick : {true, false}) {
    for (size_t i = 0; i < members_.size(); ++i) {
      if ((members_[i].held >= committed_) == quick) FeedLocked(i, tick, out);
    }
  }
}

// Whether a majority has the last edit, or has it on its way.
bool QuorumJournal::MajorityIsFedLocked() const {
  size_t fed = 0;
  for (const Member& member : members_) {
    const TxId upto = std::max(member.held, member.busy != 0 ? member.coming : TxId(0));
    if (upto >= window_.last().txid && member.trouble.empty() && CountsLocked(member, member.state))
      ++fed;
  }
  return fed >= majority();
}

void QuorumJournal::FeedLocked(size_t i, bool tick, Outbox* out) {
  Member& member = members_[i];
  const TimePoint now = clock_->Now();
  if (turn_ == Turn::kNone || lapsed_ || member.busy != 0 || now < member.next) return;
  if (member.refuses) {  // won back once it would give its vote
    if (!tick || candidacy_.phase != Phase::kNone) return;
    member.next = now + options_.heartbeat;
    CallLocked(i, {.kind = JournalRequest::Kind::kAsk}, {}, out);
    return;
  }
  if (crowded_ && !tick && MajorityIsFedLocked()) return;
  JournalRequest request{.kind = JournalRequest::Kind::kAppend, .epoch = epoch_};
  Sent sent;
  if (turn_ == Turn::kOpen && member.known) {
    request.member = member.state.member;
    const TxId before = window_.before().txid;
    if (begins_ && member.state.empty) member.held = std::max(member.held, before);
    const bool lags = member.held < before;
    if (lags) request.catch_up = SourceForLocked(i);
    // It may hold what lies before the window, while no living peer knows that to be committed.
    const bool may_fit = !lags || (member.state.last.txid >= before && now >= member.next_beat);
    if (may_fit && std::max(member.held, before) < window_.last().txid) {
      EditWindow::Part part = window_.Behind(member.held, options_.message_bytes);
      request.before = part.before;
      request.begins = begins_;
      request.frames = std::move(part.frames);
      sent.last = part.last;
    }
    request.committed = std::min(committed_, std::max(member.held, sent.last));
    request.purge = std::min(purge_, committed_);
  }
  const bool news = tick && member.told_committed < request.committed;
  if (request.frames.empty() && !news && now < member.next_beat) return;
  if (!request.catch_up.empty()) ++counters_.catch_ups;
  member.next_beat = now + options_.heartbeat;
  CallLocked(i, std::move(request), sent, out);
}

// The one that knows the most edits to be committed.
std::string QuorumJournal::SourceForLocked(size_t i) const {
  const Member* best = nullptr;
  for (const Member& member : members_) {
    if (&member == &members_[i] || !member.known || !member.trouble.empty()) continue;
    if (best == nullptr || member.state.committed > best->state.committed) best = &member;
  }
  return best == nullptr ? "" : best->peer->name();
}

void QuorumJournal::OnAppendedLocked(size_t i, const Sent& sent, bool current,
                                     const StatusOr<JournalAnswer>& answer, Outbox* out) {
  Member& member = members_[i];
  const TimePoint now = clock_->Now();
  if (!answer.ok() || member.foreign) {
    member.trouble = answer.ok() ? answer->detail : answer.status().message();
    member.next = now + options_.heartbeat;
    return;
  }
  if (current && turn_ != Turn::kNone) {
    const JournalState& state = answer->state;
    member.trouble = Refusal(*answer);
    // What is committed there is in our log only as long as the journal has promised nothing to others.
    if (turn_ == Turn::kOpen && state.process == process_ && state.since <= epoch_) {
      member.held = std::max(member.held, std::min(state.committed, window_.last().txid));
    }
    switch (answer->verdict) {
      case JournalVerdict::kOk:
        if (sent.kind == JournalRequest::Kind::kAdmit) {
          ++counters_.admissions;
          out->push_back([name = member.peer->name(), upto = member.held] {
            LOG_INFO("journal {} holds everything again and counts last_txid={}", name, upto);
          });
        }
        // What was sent under an older epoch was replaced.
        if (sent.epoch == epoch_) member.held = std::max(member.held, sent.last);
        member.told_committed = std::max(member.told_committed, sent.committed);
        break;
      case JournalVerdict::kMissingEdits:
        member.held = std::min(state.committed, window_.last().txid);
        break;
      case JournalVerdict::kNewerEpoch:
      case JournalVerdict::kReleased:
        if (sent.epoch == epoch_) member.refuses = true;
        break;
      case JournalVerdict::kOldMembership:
      case JournalVerdict::kOtherMember:
        break;  // we know better now
      default:
        member.next = now + options_.heartbeat;
    }
    CommitLocked(out);
    AdmitLocked(i, out);
  }
  FeedLocked(i, /*tick=*/false, out);
}

void QuorumJournal::CommitLocked(Outbox* out) {
  if (turn_ != Turn::kOpen) return;
  std::vector<TxId> held;
  TxId all_have = window_.last().txid;
  for (const Member& member : members_) {
    if (CountsLocked(member, member.state)) held.push_back(member.held);
    all_have = std::min(all_have, member.held);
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

}  // namespace tusk::namenode
