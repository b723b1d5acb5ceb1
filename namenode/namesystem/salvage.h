// Makes a whole name directory of a damaged one, with all that can be read of it.
//
//   Read() -> lost() says what is not there any more -> Replace(), or nothing
//
// Later edits are applied over a gap as far as they fit. Whoever was lost, DataNodes keep the
// replicas: ids go on far above, and those that the namespace does not know are held back.
//
// Owns:    the lock of the directory from Read on, so no NameNode runs on it.
// On disk: <name dir>/recovered.unfinished/ is being made; Replace puts it in the place of current/,
//          which is kept as <name dir>/damaged-<ms since 1970>/, with lost() in its lost.txt.
// Threads: not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/clock.h"
#include "common/base/status.h"
#include "common/io/env.h"
#include "common/io/frame_file.h"
#include "journal/log/journal.h"
#include "namenode/edits/image.h"
#include "namenode/edits/storage_dir.h"
#include "namenode/namesystem/checkpointer.h"
#include "namenode/namesystem/namespace_state.h"
#include "namenode/namesystem/namesystem_types.h"

namespace tusk::namenode {

class Salvage {
 public:
  Salvage(const NamesystemOptions& options, const Clock* clock, Env* env, std::string name_dir);
  ~Salvage();  // removes what was not put in place

  // kFailedPrecondition as StorageDir::Open; kDataLoss when not even VERSION can be read;
  // kUnimplemented when a later Tusk wrote the log.
  Status Read();

  // After Read, for a NameNode whose edits lie on JournalNodes. It needs a majority of them,
  // and fails while another NameNode writes.
  Status ReadShared(journal::Journal* journal);

  const NamespaceInfo& info() const { return dir_->info(); }
  // A line for each thing: txids, and paths where they are known. Empty: a NameNode can start.
  const std::vector<std::string>& lost() const { return lost_; }
  int64_t inodes() const { return state_->directory.size(); }
  TxId last() const { return last_; }
  // After Replace, the tokens up to this number log nobody in.
  int32_t last_token() const { return state_->tokens.last_sequence(); }

  // Answers where the damaged files are. To be called once.
  StatusOr<std::string> Replace();

 private:
  Status ReadImage();
  Status ReadLog();
  Status TakeEdit(const Frame& frame);
  // What follows may miss something: unknown replicas are held from here on.
  void NoteLoss(std::string what);
  // `chain`: how the next edit has compared with the namespace.
  void NoteMismatch(const Status& chain);
  Status WriteImage(int64_t now_ms);

  const NamesystemOptions options_;
  const Clock* const clock_;
  Env* const env_;
  const std::string name_dir_;
  const std::string made_;

  std::unique_ptr<StorageDir> dir_;
  std::unique_ptr<Image> image_;  // the new one
  std::unique_ptr<NamespaceState> state_;
  std::unique_ptr<Checkpointer> checkpointer_;
  std::vector<std::string> lost_;
  BlockId last_block_;           // given out before the first loss
  GenerationStamp last_stamp_;   // likewise
  TxId last_;                    // what `state_` stands at
  bool knows_last_ = true;       // false: the image does not say it, the log's first edit does
  bool log_is_foreign_ = false;  // it is of another history than the image
  uint64_t epoch_ = 0;
};

}  // namespace tusk::namenode
