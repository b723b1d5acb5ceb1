// Who counts towards a majority, and how a journal with a new directory comes to: quorum_journal.h.
#include <algorithm>

#include "common/fault/planted_bug.h"
#include "namenode/journal/quorum_journal.h"

namespace tusk::namenode {
namespace {

PLANTED_BUG(kEmptiedVotes, "planted.journal_emptied_votes");

}  // namespace

// Two addresses that lead to one directory count once. With more or fewer addresses than members
// nobody does: our majority would not be that of the other NameNodes.
bool QuorumJournal::CountsLocked(const Member& member, const JournalState& told) const {
  if (kEmptiedVotes.Chosen()) return member.known;
  return told.admitted && membership_.Has(told.member) && FindLocked(told.member) == &member &&
         membership_.members.size() == members_.size();
}

const QuorumJournal::Member* QuorumJournal::FindLocked(const std::string& id) const {
  for (const Member& member : members_) {
    if (member.known && member.state.member == id) return &member;
  }
  return nullptr;
}

// Takes the next step after each answer of the journal. First its id takes the place of the lost
// one, on a majority of the others: from then on no candidate counts a promise of the lost one.
// Then it has to hold all that the lost one may have helped to commit.
void QuorumJournal::AdmitLocked(size_t i, Outbox* out) {
  Member& member = members_[i];
  if (member.state.admitted) member.owed = TxId(0);
  if (turn_ != Turn::kOpen || lapsed_ || committed_ < first_ || !member.known ||
      member.state.admitted || member.busy != 0 || member.refuses || clock_->Now() < member.next ||
      membership_.made_in_epoch() > epoch_) {
    return;
  }
  size_t agreeing = 0;
  for (const Member& other : members_) {
    const JournalState& state = other.state;
    if (CountsLocked(other, state) && !other.refuses && state.process == process_ &&
        state.since <= epoch_ && state.membership.number == membership_.number) {
      ++agreeing;
    }
  }
  if (agreeing < majority()) return;
  if (!membership_.Has(member.state.member)) {
    for (std::string& id : membership_.members) {
      if (FindLocked(id) != nullptr) continue;
      id = member.state.member;
      break;
    }
    membership_.Raise(epoch_);
    for (Member& other : members_) other.next_beat = TimePoint();
    return;
  }
  if (member.owed == TxId(0)) member.owed = committed_;
  if (member.held < member.owed) return;
  CallLocked(i,
             {.kind = JournalRequest::Kind::kAdmit, .member = member.state.member, .epoch = epoch_},
             {}, out);
}

}  // namespace tusk::namenode
