// The image: the newest durable state of every inode, retry entry, token and DataNode, in a KvStore.
//
// A checkpoint writes what changed since the one before, in synced batches of at most 4 MB; every
// key ends in the checkpoint's number, the last batch sets the tag. Until the tag is there, a load
// sees the checkpoint before: newer versions are deleted. docs/formats/image.md has the grammar.
//
//   load:   Open -> Load(visit)                      streams each entry's newest version up to the
//   tag write:  Begin(n) -> Put / PutAbsent ... -> Commit(tag) -> PurgeSuperseded
//
// After a failed write the store is closed, and opened anew before the next checkpoint: a LevelDB
// goes on behind half a record, and what it then calls synced cannot be read again.
//
// Threads: not thread-safe; the checkpointer is its only user after the load.
// Fails:   kDataLoss when the store is damaged or the counts differ from the tag.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/io/env.h"
#include "common/kv/kv_store.h"
#include "common/kv/leveldb_store.h"
#include "common/protocol/ids.h"
#include "common/protocol/skipped_ids.h"
#include "namenode/edits/edit_chain.h"
#include "namenode/edits/feature_level.h"
#include "namenode/edits/image_copy.h"
#include "namenode/edits/operator_decisions.h"

namespace tusk::namenode {

enum class ImageRecord : char {
  kInode = 'i',        // key: inode id, big-endian
  kRetry = 'r',        // key: client id (16 bytes), call id
  kDatanode = 'd',     // key: uuid
  kSnapshot = 's',     // key: its number, big-endian
  kToken = 't',        // key: its sequence number, big-endian
  kRevokedUser = 'u',  // key: name, a zero byte
  kVersion = 'v',      // key: inode id, the last snapshot that it is valid for; big-endian
};

struct ImageTag {
  int64_t checkpoint = 0;
  TxId txid;  // the last one covered
  int64_t inodes = 0;
  uint64_t sum_of_ids = 0;
  uint64_t sum_of_lengths = 0;
  InodeId last_inode;
  BlockId last_block;
  GenerationStamp last_generation_stamp;
  std::vector<SkippedIds> skipped;
  int32_t feature_level = kFirstFeatureLevel;
  OperatorDecisions decisions;
  EditChain chain;
  int32_t next_snapshot = 0;
  int64_t snapshot_records = 0;  // snapshots and versions
  int32_t last_token_sequence = 0;
  int64_t token_records = 0;  // tokens and revoked users
};

inline constexpr std::string_view kImageTagKey = "T";

std::string InodeImageKey(InodeId inode);

// A copy of the folder `dir`, unless there is one. LevelDB replaces files and never changes one, so
// links do, and take no room.
Status CopyImageFolder(Env* env, const std::string& dir, const std::string& copy);

std::string EncodeImageTag(const ImageTag& tag);
StatusOr<ImageTag> ParseImageTag(const std::string& bytes);

class Image {
 public:
  // Opens the LevelDB in `dir`. Opened strictly first; when that fails for damage (a power loss may
  // leave zeros at the end of a log, or of the list of tables), once more leniently, then repaired:
  // the caller's check of counts and sums decides whether what is left may be used. Until it has
  // (Accept), the folder as it was found stays in <dir>.damaged. On a full disk the image is read
  // without a write, and the next checkpoint opens it for writing.
  static StatusOr<std::unique_ptr<Image>> Open(const std::string& dir, LevelDbOptions options = {});
  // `reopen` opens the same store once more; without it the first one has to do.
  using OpenStore = std::function<StatusOr<std::unique_ptr<KvStore>>()>;
  explicit Image(std::unique_ptr<KvStore> store, OpenStore reopen = nullptr);

  using Visit = std::function<Status(ImageRecord, std::string_view key, std::string_view value)>;
  // The tag's content; a fresh image has checkpoint 0 and txid 0. Visits in key order. Removes what
  // an unfinished checkpoint left.
  StatusOr<ImageTag> Load(const Visit& visit);

  // Of the last checkpoint that was committed; a fresh image has checkpoint 0 and txid 0.
  StatusOr<ImageTag> ReadTag();
  // Visits what that checkpoint holds, in key order, and changes nothing. After a Load, and not
  // between Begin and Commit.
  Status Read(const Visit& visit);

  // For a damaged image, without a Load: visits all that can be read of the newest checkpoint. `tag`
  // stays empty where it is lost. kDataLoss when there is more that cannot be read.
  Status Salvage(std::optional<ImageTag>* tag, const Visit& visit);

  // What was loaded is whole: the copy of a damaged folder may go.
  void Accept();

  // Begins the next checkpoint; its number was never used before. kDataLoss when the store, opened
  // anew, has lost the last one.
  Status Begin();
  // Entries of the checkpoint; written when 4 MB have gathered.
  Status Put(ImageRecord type, std::string_view key, std::string_view value);
  Status PutAbsent(ImageRecord type, std::string_view key);
  // The last batch. `tag.checkpoint` is filled in.
  Status Commit(ImageTag* tag);
  // Drops versions that the committed checkpoint replaced. May be left undone: a later load does
  // it.
  Status PurgeSuperseded();

  // Entries as they are stored, behind the key `after`, for a copy elsewhere; some more than
  // `max_bytes`, none for 0. Not while a checkpoint is written.
  StatusOr<ImagePage> ReadPage(const std::string& after, size_t max_bytes);

 private:
  // Entries as of checkpoint `upto`. Keys of other versions, and of deletions, go to `stale`, if
  // that is given.
  Status Walk(int64_t upto, const Visit& visit, std::vector<std::string>* stale);
  // By an iterator: see RepairLevelDb. kNotFound when there is none.
  StatusOr<std::string> Find(std::string_view key);
  Status Flush();
  Status Add(ImageRecord type, std::string_view key, std::string_view value);
  Status Write(const KvBatch& batch);
  Status DeleteInBatches(const std::vector<std::string>& keys);
  Status DropStale();
  Status Reopen();

  std::unique_ptr<Env> overlay_;  // of a store that was opened on a full disk; outlives it
  std::unique_ptr<KvStore> store_;
  const OpenStore reopen_;
  bool must_reopen_ = false;
  Env* disk_ = nullptr;      // null without a folder
  std::string damaged_dir_;  // where a copy of a damaged folder lies, if there is one
  int64_t number_ = 0;       // of the checkpoint under way or the last one
  int64_t committed_ = 0;    // of the last one with a tag
  KvBatch batch_;
  std::vector<std::string> stale_;    // found by the load and not dropped yet
  std::vector<std::string> written_;  // keys without the number, of the checkpoint under way
  bool numbered_ = false;             // the number is reserved on disk
};

}  // namespace tusk::namenode
