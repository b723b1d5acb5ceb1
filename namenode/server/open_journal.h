// Where a NameNode's edit log lies: in its own directory, or on JournalNodes.
//
// The log is at one place at a time. HandOverJournal takes it from the directory to the
// JournalNodes; from then on the directory has <edits>.handed-over, and a start that would write
// there again is refused.
#pragma once

#include <memory>
#include <string>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/concurrent/executor.h"
#include "common/concurrent/timer.h"
#include "common/security/cluster_secret.h"
#include "journal/log/journal.h"
#include "journal/quorum/journal_status.h"
#include "journal/server/vote_guard.h"
#include "namenode/edits/storage_dir.h"
#include "namenode/server/namenode_options.h"

namespace tusk::namenode {

struct OpenedJournal {
  std::unique_ptr<journal::VoteGuard>
      guard;  // null for a log in the directory; goes after the journal
  std::unique_ptr<journal::Journal> journal;
  std::function<std::vector<journal::JournalStatus>()> statuses;  // null for a log in the directory
};

// `disk`: one thread, for the journal alone. `env`, clock, timer and executor outlive the journal.
StatusOr<OpenedJournal> OpenJournal(const NamenodeOptions& options, const StorageDir& storage,
                                    Env* env, const ClusterSecret& secret, const Clock* clock,
                                    Timer* timer, Executor* disk);

// Fails unless all JournalNodes answer and are empty, and no other NameNode runs. Ok where the log is
// not shared.
Status CheckMayBeginSharedLog(const NamenodeOptions& options);

// `tusk namenode -initializeSharedEdits`: makes the JournalNodes, which are empty, a new quorum
// that holds what the image of this stopped NameNode does not. Prints what it has done.
Status HandOverJournal(const NamenodeOptions& options);

}  // namespace tusk::namenode
