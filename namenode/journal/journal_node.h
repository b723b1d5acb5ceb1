// One journal of a JournalNode: its promise, its vote, its edits. What is asked of it is answered
// from here; sockets are elsewhere.
//
// Promise and vote are one. Who was promised the newest epoch holds the vote for `lease` from each
// request on, and meanwhile nobody else is promised anything. The vote ends early when its holder
// gives it back, and for that epoch it never comes back. After a restart the holder has one more
// lease, as nobody knows how old its last request is.
//
// A journal that begins with an empty directory does not count (`admitted`): it may have lost a
// promise and edits. It is counted again by a writer that has a majority of the others, once it
// holds what they hold. The same goes for one that hears of a membership without it.
//
// Owns:    <dir>/journal (journal_record.h) and the segments beside it (journal_log.h).
// Threads: not thread-safe. Calls wait for the disk.
// Fails:   Open with one line; later a disk that cannot be written refuses what needs it.
#pragma once

#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/io/env.h"
#include "namenode/journal/journal_log.h"
#include "namenode/journal/journal_peer.h"
#include "namenode/journal/journal_record.h"

namespace tusk::namenode {

struct JournalNodeOptions {
  JournalLogOptions log;  // its directory is the journal's
  Duration lease = std::chrono::seconds(2);
  std::string new_member;  // a random id, taken when the directory is empty
  size_t read_bytes = 1 << 20;
};

class JournalNode {
 public:
  // The directory exists.
  static StatusOr<std::unique_ptr<JournalNode>> Open(JournalNodeOptions options, Env* env,
                                                     const Clock* clock);

  JournalAnswer Handle(const JournalRequest& request);
  // About `max_bytes` or JournalNodeOptions::read_bytes, whichever is less.
  StatusOr<JournalEdits> Read(const JournalReadRequest& request, size_t max_bytes = SIZE_MAX) const;
  // Edits that a peer knows to be committed, in answer to Read(committed()).
  Status TakeCommitted(const JournalEdits& edits);

  JournalState state() const;
  const JournalLog& log() const { return *log_; }
  const JournalRecord& record() const { return record_; }

 private:
  JournalNode(JournalNodeOptions options, Env* env, const Clock* clock);

  Status Load();
  JournalVerdict Decide(const JournalRequest& request, std::string* detail);
  // Whether the caller may write here. Promises it its epoch if that is new.
  JournalVerdict Authorize(const JournalRequest& request, std::string* detail);
  JournalVerdict Append(const JournalRequest& request, std::string* detail);
  JournalVerdict Release(const JournalRequest& request, std::string* detail);
  JournalVerdict Form(const JournalRequest& request, std::string* detail);
  JournalVerdict Rebuild(const JournalRequest& request, std::string* detail);
  bool VoteIsFreeFor(const std::string& process) const;
  JournalVerdict Keep(const JournalRecord& record, std::string* detail);

  const JournalNodeOptions options_;
  Env* const env_;
  const Clock* const clock_;

  JournalRecord record_;
  TimePoint vote_until_;
  std::unique_ptr<JournalLog> log_;
};

}  // namespace tusk::namenode
