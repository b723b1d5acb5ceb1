#include "namenode/namesystem/salvage.h"

#include <algorithm>
#include <utility>

#include "common/io/epoch_file.h"
#include "journal/log/open_log.h"
#include "namenode/edits/log_salvage.h"
#include "namenode/edits/restored_logins.h"
#include "namenode/edits/skip_ids.h"
#include "namenode/namesystem/apply.h"
#include "namenode/namesystem/image_salvage.h"
#include "proto/tusk/edits.pb.h"

namespace tusk::namenode {
namespace {}  // namespace

Salvage::Salvage(const NamesystemOptions& options, const Clock* clock, Env* env,
                 std::string name_dir)
    : options_(options),
      clock_(clock),
      env_(env),
      name_dir_(std::move(name_dir)),
      made_(JoinPath(name_dir_, "recovered.unfinished")) {}

Salvage::~Salvage() {
  checkpointer_.reset();
  image_.reset();
  if (dir_ != nullptr) IgnoreError(env_->RemoveTree(made_), "the next recovery removes it");
}

Status Salvage::Read() {
  const std::string current = JoinPath(name_dir_, "current");
  if (!env_->Exists(current) && env_->Exists(JoinPath(made_, "VERSION"))) {
    // An earlier Replace had taken the damaged one away, and got no further.
    RETURN_IF_ERROR(env_->Rename(made_, current));
    RETURN_IF_ERROR(env_->SyncDir(name_dir_));
  }
  auto dir = StorageDir::Open(env_, name_dir_);
  if (dir.status().code() == Code::kDataLoss) {
    return DataLossError(dir.status().message() +
                         "; rewrite it as docs/formats/version.md says: DataNodes have the same "
                         "clusterID, namespaceID and blockpoolID in theirs");
  }
  RETURN_IF_ERROR(dir.status());
  dir_ = std::move(dir).value();
  RETURN_IF_ERROR(env_->RemoveTree(made_));
  RETURN_IF_ERROR(env_->MakeDirs(JoinPath(made_, "edits")));
  RETURN_IF_ERROR(env_->MakeDirs(JoinPath(made_, "image")));
  RETURN_IF_ERROR(ReadImage());
  return ReadLog();
}

void Salvage::NoteLoss(std::string what) {
  if (lost_.empty()) {
    last_block_ = state_->last_block;
    last_stamp_ = state_->last_generation_stamp;
  }
  lost_.push_back(std::move(what));
}

// After a loss the chain is broken in any case, and edits are applied as far as they fit.
void Salvage::NoteMismatch(const Status& chain) {
  if (chain.ok() || !lost_.empty()) return;
  log_is_foreign_ = true;
  NoteLoss(chain.message() + "; the edits from there on are left out");
}

// Reads a copy: to open a damaged LevelDB changes it.
Status Salvage::ReadImage() {
  const LevelDbOptions options{.env = env_ == Env::Posix() ? nullptr : env_};
  const auto nothing = [](ImageRecord, std::string_view, std::string_view) { return Status::Ok(); };
  ASSIGN_OR_RETURN(image_, Image::Open(JoinPath(made_, "image"), options));
  RETURN_IF_ERROR(image_->Load(nothing).status());

  const std::string copy = JoinPath(made_, "damaged");
  const auto open = [&]() -> StatusOr<std::unique_ptr<Image>> {
    RETURN_IF_ERROR(CopyImageFolder(env_, dir_->image_dir(), copy));
    return Image::Open(copy, options);
  };
  // From here on whatever is lost was lost before any edit: all unknown replicas are held.
  auto damaged = open();
  if (damaged.ok()) {
    ASSIGN_OR_RETURN(
        const std::optional<ImageTag> tag,
        SalvageImage(damaged->get(), image_.get(), options_.fs_owner, options_.supergroup, &lost_));
    damaged->reset();
    knows_last_ = tag.has_value();
    if (tag.has_value()) last_ = tag->txid;
  } else {
    lost_.push_back("the image cannot be opened: " + damaged.status().message());
  }
  for (const char* suffix : {"", ".damaged"}) RETURN_IF_ERROR(env_->RemoveTree(copy + suffix));

  state_ = std::make_unique<NamespaceState>(
      LeaseManager::Limits{options_.lease_soft_limit, options_.lease_hard_limit,
                           options_.lease_recovery_retry},
      clock_, options_.retry_cache_entries, ToMillis(options_.retry_cache_expiry));
  ASSIGN_OR_RETURN(const ImageTag loaded, Checkpointer::Load(image_.get(), state_.get()));
  checkpointer_ = std::make_unique<Checkpointer>(state_.get(), image_.get(), clock_,
                                                 /*slice=*/std::chrono::hours(1));
  state_->directory.set_observer(checkpointer_.get());
  if (loaded.checkpoint > 0) return Status::Ok();
  state_->directory.Format(options_.fs_owner, options_.supergroup, dir_->info().creation_time_ms);
  knows_last_ = true;  // a namespace without a checkpoint begins with its first edit
  return Status::Ok();
}

Status Salvage::ReadLog() {
  const std::string dir = dir_->edits_dir();
  if (env_->Exists(dir + ".handed-over")) return Status::Ok();  // see ReadShared
  const StatusOr<uint64_t> epoch = ReadEpochFile(env_, JoinPath(dir, "epoch"));
  if (epoch.ok()) epoch_ = *epoch;
  if (!epoch.ok()) NoteLoss(epoch.status().message() + "; the edits say it, too");
  const TxId image_end = last_;
  TxId log_end;
  std::vector<std::string> damage;
  RETURN_IF_ERROR(SalvageLog(
      env_, dir,
      [&](const Frame& frame) {
        log_end = TxId(static_cast<int64_t>(frame.number));
        for (std::string& line : std::exchange(damage, {})) NoteLoss(std::move(line));
        return TakeEdit(frame);
      },
      &damage));
  if (log_end.value() > 0 && log_end < image_end) {
    NoteLoss("the log ends with edit " + std::to_string(log_end.value()) +
             ", the image holds edits up to " + std::to_string(image_end.value()) +
             ": later ones are lost, if there were any");
  }
  return Status::Ok();
}

Status Salvage::TakeEdit(const Frame& frame) {
  const TxId txid(static_cast<int64_t>(frame.number));
  epoch_ = std::max(epoch_, frame.epoch);
  if (!std::exchange(knows_last_, true)) last_ = TxId(txid.value() - 1);
  if (txid == state_->chain.txid) NoteMismatch(state_->chain.CheckLast(frame.payload));
  if (txid <= last_ || log_is_foreign_) return Status::Ok();
  if (txid.value() > last_.value() + 1) {
    NoteLoss("edits " + std::to_string(last_.value() + 1) + " to " +
             std::to_string(txid.value() - 1) + " are lost");
  }
  const TxId before = std::exchange(last_, txid);
  const std::string which = "edit " + std::to_string(txid.value());
  proto::edits::EditOp op;
  if (!op.ParseFromArray(frame.payload.data(), static_cast<int>(frame.payload.size()))) {
    NoteLoss(which + " cannot be read");
    return Status::Ok();
  }
  NoteMismatch(state_->chain.CheckNext(op));
  if (log_is_foreign_) {
    last_ = before;
    return Status::Ok();
  }
  state_->chain.Add(txid, op, frame.payload);
  const Status fits = CheckEdit(op, *state_);
  if (fits.code() == Code::kUnimplemented) return fits.WithContext(which);
  if (!fits.ok()) {
    NoteLoss(which + " is left out, " + DescribeEdit(op, *state_) + ": " + fits.message());
    return Status::Ok();
  }
  ApplyCheckedEdit(op, state_.get());
  for (std::vector<BlockId> blocks; state_->FreeSome(&blocks);) blocks.clear();
  return Status::Ok();
}

// Only who takes an epoch learns where the log ends: the journals may not know that their last edits
// were acknowledged, and one of them alone may lag.
Status Salvage::ReadShared(journal::Journal* journal) {
  const StatusOr<uint64_t> epoch =
      journal::OpenLog(journal, last_, [&](TxId txid, std::string_view payload) {
        return TakeEdit({.number = static_cast<uint64_t>(txid.value()), .payload = payload});
      });
  if (epoch.ok()) epoch_ = std::max(epoch_, *epoch);
  if (epoch.status().code() != Code::kDataLoss) return epoch.status();
  NoteLoss("all edits after " + std::to_string(last_.value()) + ": " + epoch.status().message());
  return Status::Ok();
}

Status Salvage::WriteImage(int64_t now_ms) {
  SkippedIds skipped =
      IdsToSkip(state_->last_block, state_->last_generation_stamp, now_ms, /*reported=*/{});
  state_->last_block = skipped.last_block;
  state_->last_generation_stamp = skipped.last_stamp;
  if (!lost_.empty()) {
    skipped.after_block = last_block_;
    skipped.after_stamp = last_stamp_;
  }
  AddSkipped(skipped, &state_->skipped);
  state_->chain = EditChain::Salvaged(last_, static_cast<uint64_t>(now_ms));
  checkpointer_->Cut(last_);
  RETURN_IF_ERROR(checkpointer_->Begin());
  for (bool done = false; !done;) {
    std::vector<Checkpointer::Encoded> encoded;
    done = checkpointer_->EncodeSlice(&encoded);
    RETURN_IF_ERROR(checkpointer_->Write(encoded));
  }
  RETURN_IF_ERROR(checkpointer_->Finish().status());
  return image_->PurgeSuperseded();
}

StatusOr<std::string> Salvage::Replace() {
  const int64_t now_ms = clock_->WallMillis();
  RETURN_IF_ERROR(WriteImage(now_ms));
  checkpointer_.reset();
  image_.reset();
  RETURN_IF_ERROR(WriteEpochFile(env_, JoinPath(made_, "edits/epoch"), epoch_));
  RETURN_IF_ERROR(WriteLastRestoredToken(env_, made_, last_token()));
  const std::string current = JoinPath(name_dir_, "current");
  const std::string kept = JoinPath(name_dir_, "damaged-" + std::to_string(now_ms));
  std::string lines;
  for (const std::string& line : lost_) lines += line + "\n";
  RETURN_IF_ERROR(env_->WriteFileAtomically(JoinPath(current, "lost.txt"), lines));
  RETURN_IF_ERROR(
      env_->WriteFileAtomically(JoinPath(made_, "VERSION"), FormatVersion(dir_->info())));
  RETURN_IF_ERROR(env_->Rename(current, kept));
  RETURN_IF_ERROR(env_->Rename(made_, current));
  RETURN_IF_ERROR(env_->SyncDir(name_dir_));
  return kept;
}

}  // namespace tusk::namenode
