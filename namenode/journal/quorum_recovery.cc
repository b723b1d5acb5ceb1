// Where the log ends when a turn begins, and reading it: quorum_journal.h.
#include <algorithm>
#include <utility>

#include "common/io/frame_file.h"
#include "namenode/journal/quorum_journal.h"

namespace tusk::namenode {
namespace {

// Journals that know a little less to be committed than the newest are fed by the writer, without
// a detour over a peer.
constexpr int64_t kNearbyEdits = 1000;

TxId After(TxId txid) {
  return TxId(txid.value() + 1);
}

}  // namespace

// ---- the end of the log ------------------------------------------------------------------------

void QuorumJournal::Recover(TxId known, std::function<void(StatusOr<TxId>)> done) {
  Outbox out;
  {
    MutexLock lock(mu_);
    Status refused;
    const Member* best = nullptr;
    for (const Member& member : members_) {
      if (!member.elected || member.promise.empty) continue;
      if (best == nullptr || IsNewer(member.promise.last, best->promise.last)) best = &member;
    }
    // Without the lease the caller may have read edits of a later writer by now.
    // And a voter that has lost its disk since may have been the only one of them with the newest.
    const auto voters = static_cast<size_t>(std::ranges::count_if(members_, &Member::elected));
    if (turn_ != Turn::kBegun || !HoldsLease() || voters < majority()) {
      refused = Fenced();
    } else if (best != nullptr && best->promise.last.txid < known) {
      older_than_image_ = true;
      refused = DataLossError(
          "the journals end with edit " + std::to_string(best->promise.last.txid.value()) +
          ", but the image holds edits up to " + std::to_string(known.value()) +
          ": their directories are older than the NameNode's. Put the right ones back, or empty "
          "them, start all daemons and run `tusk journalnode -replace -force`");
    }
    if (!refused.ok()) {
      out.push_back([done = std::move(done), refused] { done(refused); });
    } else {
      recovery_ = {.give_up_at = clock_->Now() + 2 * options_.round, .done = std::move(done)};
      begins_ = best == nullptr;
      committed_ = known;
      TxId from = known;
      if (best != nullptr) {
        recovery_.end = best->promise.last;
        recovery_.source = static_cast<size_t>(best - members_.data());
        from = committed_ = best->promise.committed;
        for (const Member& member : members_) {
          if (!member.elected) continue;
          const TxId theirs = member.promise.committed;
          committed_ = std::max(committed_, theirs);
          if (theirs < from && After(theirs) >= best->promise.first &&
              theirs.value() + kNearbyEdits >= best->promise.committed.value()) {
            from = theirs;
          }
        }
        if (recovery_.end.txid > best->promise.committed) ++counters_.tails;
      }
      window_.Begin(from == recovery_.end.txid ? recovery_.end : EditPosition{from});
      turn_ = Turn::kReadingTail;
      ReadTailLocked(&out);
    }
  }
  Run(out);
}

void QuorumJournal::ReadTailLocked(Outbox* out) {
  if (begins_ || window_.last().txid >= recovery_.end.txid) return OpenLocked(out);
  recovery_.busy = true;
  const size_t i = recovery_.source;
  JournalReadRequest request{
      .cluster_id = options_.cluster_id, .after = window_.last().txid, .known = recovery_.end.txid};
  out->push_back([this, i, request, turn = turns_, peer = members_[i].peer, guard = guard_] {
    peer->Read(request, [this, i, turn, guard](const StatusOr<JournalEdits>& edits) {
      guard->Wrap([&] { OnTail(turn, i, edits); })();
    });
  });
}

void QuorumJournal::OnTail(int64_t turn, size_t i, const StatusOr<JournalEdits>& edits) {
  Outbox out;
  {
    MutexLock lock(mu_);
    if (turn != turns_ || turn_ != Turn::kReadingTail) return;
    recovery_.busy = false;
    const bool fits =
        edits.ok() && !edits->frames.empty() && edits->before.txid == window_.last().txid;
    if (fits && window_.empty()) window_.Begin(edits->before);  // now with its epoch
    if (fits && window_.Add(edits->frames)) {
      recovery_.give_up_at = clock_->Now() + 2 * options_.round;
      if (window_.last().txid < recovery_.end.txid || window_.last() == recovery_.end) {
        ReadTailLocked(&out);
      } else {
        EndTurnLocked(UnavailableError("journal " + members_[i].peer->name() +
                                       " has changed while its last edits were read"),
                      &out);
      }
    } else if (clock_->Now() >= recovery_.give_up_at) {
      // Other journals may give us their votes, and their logs, than those that did.
      EndTurnLocked(UnavailableError("journal " + members_[i].peer->name() +
                                     " does not tell its last edits, nor does another one"),
                    &out);
    } else {
      // Another one may have the same edits; if not, this one comes back.
      recovery_.next = clock_->Now() + options_.heartbeat;
      for (size_t step = 1; step < members_.size(); ++step) {
        const size_t other = (i + step) % members_.size();
        if (members_[other].elected && members_[other].promise.last == recovery_.end) {
          recovery_.source = other;
          break;
        }
      }
    }
  }
  Run(out);
}

// Everything that may count is in the window. Our first record makes it count.
void QuorumJournal::OpenLocked(Outbox* out) {
  turn_ = Turn::kOpen;
  first_ = After(window_.last().txid);
  std::string frame;
  AppendFrame({.number = static_cast<uint64_t>(first_.value()),
               .epoch = epoch_,
               .synced_number = static_cast<uint64_t>(committed_.value()),
               .payload = options_.first_record},
              &frame);
  window_.Add(frame);
  for (Member& member : members_) {
    member.held = member.known ? std::min(member.state.committed, committed_) : TxId(0);
    member.next_beat = TimePoint();
  }
  FeedAllLocked(/*tick=*/false, out);
}

// ---- reading -----------------------------------------------------------------------------------

void QuorumJournal::Read(TxId after, std::function<void(StatusOr<LoggedEdits>)> done) {
  JournalReadRequest request{.cluster_id = options_.cluster_id, .after = after};
  std::vector<size_t> sources;
  {
    MutexLock lock(mu_);
    // The writer knows more to be committed than the journals do, and who holds it.
    if (turn_ == Turn::kOpen && after < committed_) request.known = committed_;
    for (size_t i = 0; i < members_.size(); ++i) {
      if (members_[i].held >= request.known) sources.push_back(i);
    }
  }
  reader_.Read(std::move(request), std::move(sources), std::move(done));
}

}  // namespace tusk::namenode
