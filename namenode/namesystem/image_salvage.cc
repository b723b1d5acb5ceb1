#include "namenode/namesystem/image_salvage.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

#include "common/base/bytes.h"
#include "namenode/namesystem/inode_map.h"
#include "namenode/namesystem/name_arena.h"
#include "proto/tusk/image.pb.h"

namespace tusk::namenode {
namespace {

namespace image = proto::image;

constexpr const char* kLostAndFound = "lost+found";
constexpr int64_t kRoot = kRootInodeId.value();

// The inodes of a damaged image, brought into one tree again.
class Tree {
 public:
  Tree(std::string owner, std::string group, std::vector<std::string>* lost)
      : owner_(std::move(owner)), group_(std::move(group)), lost_(*lost) {}

  void Add(std::string_view key, std::string_view value) {
    const int64_t id = key.size() == 8 ? LoadBigEndian<int64_t>(key.data()) : 0;
    image::InodeRecord record;
    if (id < kRoot || id >= InodeMap::kMaxId.value() ||
        !record.ParseFromArray(value.data(), static_cast<int>(value.size())) ||
        record.name().size() > NameArena::kMaxName) {
      lost_.push_back("inode " + std::to_string(id) + " cannot be read: its name is not known");
      return;
    }
    inodes_[id] = std::move(record);
  }
  // Whether a snapshot or a version can be read, and its inode is left. They follow all inodes.
  bool Keeps(ImageRecord type, std::string_view key, std::string_view value) {
    const auto parses = [value](auto* record) {
      return record->ParseFromArray(value.data(), static_cast<int>(value.size()));
    };
    image::SnapshotRecord snapshot;
    image::VersionRecord version;
    if (type == ImageRecord::kSnapshot) {
      return key.size() == 4 && parses(&snapshot) && inodes_.contains(snapshot.root_id()) &&
             inodes_.at(snapshot.root_id()).snapshottable();
    }
    if (key.size() != 12 || !parses(&version)) return false;
    const auto inode = LoadBigEndian<int64_t>(key.data());
    if (!inodes_.contains(inode)) return false;
    // Without its base, a version does not know its first blocks.
    if (version.shared_blocks() > 0 && last_version_ != std::pair(inode, version.base_until()))
      return false;
    last_version_ = {inode, LoadBigEndian<int32_t>(key.data() + 8)};
    return true;
  }
  bool empty() const { return inodes_.empty(); }

  void Mend(InodeId last_inode) {
    last_inode_ = std::max(last_inode.value(), inodes_.empty() ? kRoot : inodes_.rbegin()->first);
    if (!inodes_.contains(kRoot)) {
      lost_.push_back("the root directory is lost: a new one is made");
      AddDirectory(kRoot, 0, "");
    }
    std::vector<int64_t> ids;
    for (const auto& [id, record] : inodes_) ids.push_back(id);
    for (const int64_t id : ids) CheckWayUp(id);
    std::set<std::pair<int64_t, std::string>> names;
    for (const int64_t id : ids) {
      const image::InodeRecord& record = inodes_[id];
      if (record.parent_id() == 0) continue;  // the root, or deleted
      const bool taken = !names.emplace(record.parent_id(), record.name()).second;
      if (taken || record.name().empty()) MoveToLostAndFound(id, "its name is taken");
    }
  }

  // With the counts that a load will find.
  Status Write(Image* to, ImageTag* tag) const {
    for (const auto& [id, record] : inodes_) {
      RETURN_IF_ERROR(
          to->Put(ImageRecord::kInode, InodeImageKey(InodeId(id)), record.SerializeAsString()));
      ++tag->inodes;
      tag->sum_of_ids += static_cast<uint64_t>(id);
      for (const auto& block : record.blocks()) {
        tag->sum_of_lengths += static_cast<uint64_t>(block.length());
        tag->last_block = std::max(tag->last_block, BlockId(block.id()));
        tag->last_generation_stamp =
            std::max(tag->last_generation_stamp, GenerationStamp(block.generation_stamp()));
      }
    }
    tag->last_inode = InodeId(last_inode_);
    return Status::Ok();
  }

 private:
  void AddDirectory(int64_t id, int64_t parent, const std::string& name) {
    image::InodeRecord& record = inodes_[id];
    record.set_parent_id(parent);
    record.set_name(name);
    record.set_directory(true);
    record.set_permission(0755);
    record.set_owner(owner_);
    record.set_group(group_);
  }

  // Every inode hangs below the root, or below one that is deleted.
  void CheckWayUp(int64_t id) {
    std::unordered_set<int64_t> way;
    for (int64_t at = id; at != kRoot && !hanging_.contains(at);) {
      way.insert(at);
      const int64_t parent = inodes_[at].parent_id();
      if (parent == 0) break;
      const auto found = inodes_.find(parent);
      if (found == inodes_.end() || !found->second.directory() ||
          found->second.history().only_in_snapshots() || way.contains(parent)) {
        MoveToLostAndFound(at, "its directory is lost");
        break;
      }
      at = parent;
    }
    hanging_.merge(way);
  }

  void MoveToLostAndFound(int64_t id, const std::string& why) {
    if (lost_and_found_ == 0) FindLostAndFound();
    image::InodeRecord& record = inodes_[id];
    const std::string name = std::to_string(id) + "-" + record.name();
    lost_.push_back("/" + std::string(kLostAndFound) + "/" + name + " was " + record.name() + ": " +
                    why);
    record.set_parent_id(lost_and_found_);
    record.set_name(name);
  }
  void FindLostAndFound() {
    for (const auto& [id, record] : inodes_) {
      if (record.parent_id() != kRoot || record.name() != kLostAndFound) continue;
      if (record.directory()) lost_and_found_ = id;
    }
    if (lost_and_found_ != 0) return;
    lost_and_found_ = ++last_inode_;
    AddDirectory(lost_and_found_, kRoot, kLostAndFound);
  }

  const std::string owner_;
  const std::string group_;
  std::vector<std::string>& lost_;
  std::map<int64_t, image::InodeRecord> inodes_;
  std::pair<int64_t, int32_t> last_version_;  // The key of the last one that was kept.
  std::unordered_set<int64_t> hanging_;       // their way up is known to be whole
  int64_t last_inode_ = 0;
  int64_t lost_and_found_ = 0;  // 0: not looked for yet
};

}  // namespace

StatusOr<std::optional<ImageTag>> SalvageImage(Image* damaged, Image* to, const std::string& owner,
                                               const std::string& group,
                                               std::vector<std::string>* lost) {
  Tree tree(owner, group, lost);
  std::optional<ImageTag> tag;
  int64_t inodes = 0, snapshot_records = 0, token_records = 0;
  RETURN_IF_ERROR(to->Begin());
  Status written;
  const Status read = damaged->Salvage(
      &tag, [&](ImageRecord type, std::string_view key, std::string_view value) -> Status {
        if (type == ImageRecord::kSnapshot || type == ImageRecord::kVersion) {
          if (!tree.Keeps(type, key, value)) return Status::Ok();
          ++snapshot_records;
        }
        if (type == ImageRecord::kToken || type == ImageRecord::kRevokedUser) ++token_records;
        if (type != ImageRecord::kInode) return written = to->Put(type, key, value);
        ++inodes;
        tree.Add(key, value);
        return Status::Ok();
      });
  RETURN_IF_ERROR(written);
  if (!read.ok()) lost->push_back("the image cannot be read in full: " + read.message());
  if (tag.has_value() && inodes < tag->inodes) {
    lost->push_back(std::to_string(tag->inodes - inodes) + " of " + std::to_string(tag->inodes) +
                    " files and directories of the image are lost, their names are not known");
  }
  if (tag.has_value() && snapshot_records < tag->snapshot_records) {
    lost->push_back(
        "snapshots are not whole: " + std::to_string(tag->snapshot_records - snapshot_records) +
        " of their records are lost");
  }
  if (tag.has_value() && token_records != tag->token_records) {
    lost->push_back(
        "tokens or revocations are lost: check `tusk token list`, and revoke users again");
  }
  if (tree.empty() && !tag.has_value()) return tag;
  if (!tag.has_value()) lost->push_back("the image's tag is lost: it may be older than it should");
  ImageTag made;
  if (tag.has_value()) {
    made = {.txid = tag->txid,
            .last_block = tag->last_block,
            .last_generation_stamp = tag->last_generation_stamp,
            .skipped = tag->skipped,
            .feature_level = tag->feature_level,
            .decisions = tag->decisions,
            .chain = tag->chain,
            .next_snapshot = tag->next_snapshot,
            .last_token_sequence = tag->last_token_sequence};
  }
  made.snapshot_records = snapshot_records;
  if (snapshot_records > 0)
    made.feature_level = std::max(made.feature_level, kSharedBlockListsLevel);
  made.token_records = token_records;
  if (token_records > 0) made.feature_level = std::max(made.feature_level, kTokensLevel);
  tree.Mend(tag.has_value() ? tag->last_inode : kRootInodeId);
  RETURN_IF_ERROR(tree.Write(to, &made));
  made.last_block = std::max(made.last_block, kLastReservedBlockId);
  made.last_generation_stamp = std::max(made.last_generation_stamp, kLastReservedGenerationStamp);
  if (!lost->empty()) made.chain = EditChain::Salvaged(made.txid, made.sum_of_ids);
  RETURN_IF_ERROR(to->Commit(&made));
  return tag;
}

}  // namespace tusk::namenode
