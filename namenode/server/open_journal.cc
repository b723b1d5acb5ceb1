#include "namenode/server/open_journal.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <utility>

#include "common/concurrent/notification.h"
#include "common/concurrent/thread_pool.h"
#include "common/io/env.h"
#include "common/io/frame_file.h"
#include "journal/log/local_journal.h"
#include "journal/log/open_log.h"
#include "journal/server/guarded_quorum.h"
#include "namenode/edits/empty_edit.h"
#include "namenode/edits/hand_over_edit.h"
#include "namenode/edits/image.h"
#include "namenode/server/ask_namenodes.h"

namespace tusk::namenode {
namespace {

constexpr size_t kBatchBytes = 1 << 20;

std::string HandedOver(const StorageDir& storage) {
  return storage.edits_dir() + ".handed-over";
}

StatusOr<bool> HasSegments(const StorageDir& storage) {
  if (!Env::Posix()->Exists(storage.edits_dir())) return false;
  ASSIGN_OR_RETURN(const auto entries, Env::Posix()->List(storage.edits_dir()));
  return std::any_of(entries.begin(), entries.end(),
                     [](const DirEntry& entry) { return entry.name.starts_with("edits_"); });
}

// Writes edits behind `last`, in order.
class Writer {
 public:
  Writer(journal::Journal* journal, TxId last, uint64_t epoch)
      : journal_(journal), last_(last), epoch_(epoch) {}

  Status Add(std::string_view payload) {
    last_ = TxId(last_.value() + 1);
    if (batch_.frames.empty()) batch_.first = last_;
    batch_.last = last_;
    AppendFrame(
        {.number = static_cast<uint64_t>(last_.value()), .epoch = epoch_, .payload = payload},
        &batch_.frames);
    ++edits_;
    return batch_.frames.size() < kBatchBytes ? Status::Ok() : Flush();
  }

  Status Flush() {
    if (batch_.frames.empty()) return Status::Ok();
    Status result;
    Notification done;
    journal_->Append(std::exchange(batch_, {}), [&](const Status& status) {
      result = status;
      done.Notify();
    });
    done.Wait();
    return result;
  }

  int64_t edits() const { return edits_; }

 private:
  journal::Journal* const journal_;
  TxId last_;
  const uint64_t epoch_;
  journal::JournalBatch batch_;
  int64_t edits_ = 0;
};

Status Nothing(TxId, std::string_view) {
  return Status::Ok();
}

// Copies what lies behind the image. Numbers change by one, as the new log has a first edit of its
// own; nothing but the image refers to them.
StatusOr<int64_t> CopyEdits(const StorageDir& storage, const ImageTag& tag,
                            journal::Journal* quorum) {
  const TxId image = tag.txid;
  ThreadPool disk("nn-journal", 1);
  journal::LocalJournal local({.dir = storage.edits_dir()}, Env::Posix(), &disk);
  std::optional<Writer> writer;
  TxId last = image;
  RETURN_IF_ERROR(journal::OpenLog(quorum, image, [&last](TxId txid, std::string_view) {
                    last = txid;
                    return Status::Ok();
                  }).status());
  ASSIGN_OR_RETURN(const uint64_t old_epoch, journal::OpenLog(&local, image, Nothing));
  // DataNodes obey only epochs above those that they know.
  std::optional<StatusOr<uint64_t>> epoch;
  Notification taken;
  quorum->TakeEpoch(old_epoch, [&](StatusOr<uint64_t> result) {
    epoch = std::move(result);
    taken.Notify();
  });
  taken.Wait();
  RETURN_IF_ERROR(epoch->status());
  writer.emplace(quorum, last, **epoch);
  uint32_t checksum = tag.chain.checksum;
  RETURN_IF_ERROR(journal::OpenLog(&local, image, [&](TxId, std::string_view payload) {
                    checksum = EditChecksum(payload);
                    return writer->Add(payload);
                  }).status());
  const int64_t copied = writer->edits();
  RETURN_IF_ERROR(writer->Add(HandOverEdit(checksum)));
  RETURN_IF_ERROR(writer->Flush());
  return copied;
}

}  // namespace

StatusOr<OpenedJournal> OpenJournal(const NamenodeOptions& options, const StorageDir& storage,
                                    Env* env, const ClusterSecret& secret, const Clock* clock,
                                    Timer* timer, Executor* disk) {
  OpenedJournal opened;
  if (options.shared_edits.empty()) {
    if (Env::Posix()->Exists(HandedOver(storage))) {
      return FailedPreconditionError("the edit log was handed to JournalNodes (" +
                                     HandedOver(storage) +
                                     "): dfs.namenode.shared.edits.dir has to name them");
    }
    opened.journal = std::make_unique<journal::LocalJournal>(
        journal::LocalJournalOptions{.dir = storage.edits_dir()}, env, disk);
    return opened;
  }
  ASSIGN_OR_RETURN(const journal::QuorumAddress address,
                   journal::QuorumAddress::Parse(options.shared_edits, options.journal_timeouts));
  ASSIGN_OR_RETURN(const bool has_segments, HasSegments(storage));
  if (has_segments) {
    return FailedPreconditionError(
        "the edit log is still in " + storage.edits_dir() +
        ", not on the JournalNodes: run `tusk namenode -initializeSharedEdits` once; if they have "
        "the log already, this is an old copy: `tusk namenode -bootstrapStandby -force`");
  }
  auto [guard, quorum] = journal::OpenQuorum(address, storage.info().cluster_id, EmptyEdit(),
                                             secret, options.cluster_secret_file, clock, timer);
  opened.guard = std::move(guard);
  opened.statuses = [client = quorum.get()] { return client->Statuses(); };
  opened.journal = std::move(quorum);
  return opened;
}

Status CheckMayBeginSharedLog(const NamenodeOptions& options) {
  if (options.shared_edits.empty()) return Status::Ok();
  ASSIGN_OR_RETURN(const journal::QuorumAddress address,
                   journal::QuorumAddress::Parse(options.shared_edits, options.journal_timeouts));
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  RETURN_IF_ERROR(journal::QuorumConnection(address, secret).SurveyAll("").CheckAllAreEmpty());
  return CheckNoOtherRuns(AskNamenodes(options.nameservice.others, secret));
}

Status HandOverJournal(const NamenodeOptions& options) {
  if (options.shared_edits.empty()) {
    return InvalidArgumentError("dfs.namenode.shared.edits.dir names no JournalNodes");
  }
  Env* const env = Env::Posix();
  const Clock* const clock = Clock::Real();
  ASSIGN_OR_RETURN(const journal::QuorumAddress address,
                   journal::QuorumAddress::Parse(options.shared_edits, options.journal_timeouts));
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  ASSIGN_OR_RETURN(const auto storage, StorageDir::Open(env, options.name_dir));
  if (env->Exists(HandedOver(*storage))) {
    return FailedPreconditionError("the edit log of " + options.name_dir +
                                   " was handed to JournalNodes before");
  }
  ImageTag image;
  {
    ASSIGN_OR_RETURN(const auto opened, Image::Open(storage->image_dir()));
    ASSIGN_OR_RETURN(image, opened->Load([](ImageRecord, std::string_view, std::string_view) {
      return Status::Ok();
    }));
  }
  {
    const journal::QuorumConnection journals(address, secret);
    const journal::QuorumSurvey survey = journals.SurveyAll(storage->info().cluster_id);
    RETURN_IF_ERROR(survey.CheckAllAreEmpty());
    RETURN_IF_ERROR(CheckNoOtherRuns(AskNamenodes(options.nameservice.others, secret)));
    RETURN_IF_ERROR(survey.Form());
  }
  RealTimer timer;
  journal::QuorumClient quorum(address, storage->info().cluster_id, EmptyEdit(), secret, clock,
                               &timer);
  ASSIGN_OR_RETURN(const int64_t edits, CopyEdits(*storage, image, &quorum));
  RETURN_IF_ERROR(env->Rename(storage->edits_dir(), HandedOver(*storage)));
  RETURN_IF_ERROR(env->SyncDir(ParentDir(storage->edits_dir())));
  std::printf("The edit log is now on %zu JournalNodes as %s (%lld edits taken over).\n",
              address.journal_nodes.size(), address.journal.c_str(), static_cast<long long>(edits));
  return Status::Ok();
}

}  // namespace tusk::namenode
