// append: a closed file is opened for writing at its end. At most once.
#include <algorithm>

#include "namenode/namesystem/arguments.h"
#include "namenode/namesystem/namesystem.h"
#include "proto/tusk/edits.pb.h"

namespace tusk::namenode {
namespace {

// Locates the last block that `op` has reopened, in a file of `file_length` bytes.
//
// The locations include the DataNodes of the logged pipeline that have died since. Lease recovery
// believes that each of them got what was appended, so a writer must not go on without one unless
// it tells us.
LocatedBlock LocateReopenedBlock(const proto::edits::EditOp& op, int64_t file_length,
                                 const std::string& client_host, const BlockManager& blocks,
                                 const DatanodeManager& datanodes) {
  const auto& last = op.reopen_file().last();
  const Block block{BlockId(last.id()), GenerationStamp(last.generation_stamp()), last.length()};
  LocatedBlock located = blocks.Locate(block, file_length - last.length(), client_host);
  for (const auto& named : op.reopen_file().pipeline()) {
    const auto is_named = [&](const DatanodeInfo& node) {
      return node.id.uuid == named.datanode_uuid();
    };
    if (std::ranges::any_of(located.locations, is_named)) continue;
    std::optional<DatanodeInfo> node = datanodes.Find(named.datanode_uuid());
    if (!node.has_value()) continue;  // Then recovery waits for all DataNodes.
    located.locations.push_back(*std::move(node));
    located.storage_types.push_back(StorageType::kDisk);
    located.storage_ids.push_back(named.storage_uuid());
  }
  return located;
}

}  // namespace

StatusOr<AppendResult> Namesystem::RetriedAppend(const Caller& caller,
                                                 const RetryCache::Entry& entry,
                                                 uint32_t flags) const {
  proto::edits::EditOp op;
  if (!op.ParseFromString(entry.answer) || !op.has_reopen_file()) {
    return FailedPreconditionError("the call was answered before as another method");
  }
  const Inode* file = state_.directory.Find(InodeId(op.reopen_file().inode_id()));
  if (file == nullptr) {
    return NotFoundError("the file was deleted since", Reason::kFileNotFound);
  }
  AppendResult result;
  result.status = state_.directory.StatusOf(*file, "");
  if (op.reopen_file().has_last()) {
    result.last_block = LocateReopenedBlock(op, state_.directory.FileLength(*file), caller.host,
                                            *blocks_, *datanodes_);
  } else if ((flags & kCreateFlagNewBlock) != 0 && !file->blocks.empty()) {
    const Block last = file->blocks.back().ToBlock();
    result.last_block =
        blocks_->Describe(last, state_.directory.FileLength(*file) - last.num_bytes, {});
  }
  return result;
}

StatusOr<AppendResult> Namesystem::Append(const Caller& caller, const std::string& path,
                                          const std::string& client_name, uint32_t flags) {
  if (client_name.empty()) return InvalidArgumentError("append needs a client name");
  RETURN_IF_ERROR(CheckClientName(client_name));
  WriterLock lock(mu_);
  if (const auto* entry = FindRetry(caller)) return RetriedAppend(caller, *entry, flags);
  RETURN_IF_ERROR(CheckNotInSafeMode("Cannot append to file" + path));
  ASSIGN_OR_RETURN(const ResolvedPath resolved, Resolve(path));
  RETURN_IF_ERROR(Checker(caller).CheckPath(resolved, FsAction::kWrite));
  Inode* const file = resolved.last();
  if (file == nullptr) {
    return NotFoundError(
        "Failed to append to non-existent file " + path + " for client " + caller.host,
        Reason::kFileNotFound);
  }
  if (file->directory) {
    return NotFoundError("Path is not a file: " + path, Reason::kFileNotFound);
  }
  RETURN_IF_ERROR(
      TakeOverLease("APPEND_FILE", file, path, client_name, caller.host, /*force=*/false).status());

  AppendResult result;
  proto::edits::EditOp op;
  auto* reopen = op.mutable_reopen_file();
  reopen->set_inode_id(file->id.value());
  reopen->set_client_name(client_name);
  reopen->set_client_host(caller.host);
  const bool new_block = (flags & kCreateFlagNewBlock) != 0;
  const BlockEntry* last = file->blocks.empty() ? nullptr : &file->blocks.back();
  if (last != nullptr && !new_block && last->length() < file->block_size) {
    if (blocks_->LiveReplicas(last->id) < options_.min_replication) {
      return UnavailableError("append: lastBlock=" + BlockName(last->ToBlock()) +
                                  " of src=" + path + " is not sufficiently replicated yet.",
                              Reason::kRetriable);
    }
    reopen->mutable_last()->set_id(last->id.value());
    reopen->mutable_last()->set_generation_stamp(last->generation_stamp.value());
    reopen->mutable_last()->set_length(last->length());
    reopen->mutable_last()->set_state(static_cast<uint32_t>(BlockState::kUnderConstruction));
    for (const PipelineNode& node : blocks_->PipelineForAppend(last->id)) {
      auto* const named = reopen->add_pipeline();
      named->set_datanode_uuid(node.datanode_uuid);
      named->set_storage_uuid(node.storage_uuid);
    }
  } else if (last != nullptr && new_block) {
    // For the `previous` of the client's first addBlock; nobody writes to it any more.
    result.last_block =
        blocks_->Describe(last->ToBlock(), state_.directory.FileLength(*file) - last->length(), {});
  }
  RETURN_IF_ERROR(Log(&op, &caller));
  if (reopen->has_last()) {  // its replicas are the pipeline
    result.last_block = LocateReopenedBlock(op, state_.directory.FileLength(*file), caller.host,
                                            *blocks_, *datanodes_);
  }
  result.status = state_.directory.StatusOf(*file, "");
  return result;
}

}  // namespace tusk::namenode
