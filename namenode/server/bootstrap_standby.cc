#include "namenode/server/bootstrap_standby.h"

#include <limits>
#include <map>
#include <memory>
#include <thread>
#include <utility>

#include "common/kv/leveldb_store.h"
#include "common/security/cluster_secret.h"
#include "namenode/edits/image_copy.h"
#include "namenode/edits/storage_dir.h"
#include "namenode/link/remote_namenode.h"
#include "namenode/server/ask_namenodes.h"

namespace tusk::namenode {
namespace {

constexpr int kTries = 100;  // while the other one writes a checkpoint, or has just written one
constexpr Duration kPause = std::chrono::milliseconds(50);

// `first`: what was read to learn the identity.
Status CopyAll(RemoteNamenode* remote, RemoteNamenode::Part first, KvStore* store, TxId* txid) {
  ImageCopy copy(store);
  *txid = first.page.txid;
  RETURN_IF_ERROR(copy.Add(first.page));
  for (bool last = first.page.last; !last;) {
    ASSIGN_OR_RETURN(const RemoteNamenode::Part part, remote->Read(copy.last_key()));
    RETURN_IF_ERROR(copy.Add(part.page));
    last = part.page.last;
  }
  return Status::Ok();
}

StatusOr<BootstrappedStandby> CopyFrom(RemoteNamenode* remote, const std::string& dir,
                                       const std::string& cluster_id, Env* env) {
  ASSIGN_OR_RETURN(RemoteNamenode::Part first, remote->Read(""));
  BootstrappedStandby made;
  ASSIGN_OR_RETURN(made.info, ParseVersion(first.version, "the other NameNode's answer"));
  if (!cluster_id.empty() && made.info.cluster_id != cluster_id) {
    return FailedPreconditionError("it belongs to cluster " + made.info.cluster_id);
  }
  RETURN_IF_ERROR(
      StorageDir::Adopt(env, dir, made.info, [&](const std::string& image_dir) -> Status {
        ASSIGN_OR_RETURN(const std::unique_ptr<KvStore> store,
                         OpenLevelDb(image_dir, LevelDbOptions()));
        return CopyAll(remote, std::move(first), store.get(), &made.txid);
      }));
  return made;
}

}  // namespace

StatusOr<BootstrappedStandby> BootstrapStandby(const NamenodeOptions& options, Env* env,
                                               const Clock* clock, Executor* executor,
                                               const std::string& cluster_id) {
  if (!options.nameservice.is_shared()) {
    return FailedPreconditionError(
        "HA is not enabled for this namenode: dfs.ha.namenodes names no other to take the image "
        "from");
  }
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  std::multimap<TxId, Nameservice::Namenode, std::greater<>> newest_first;
  const std::vector<Nameservice::Namenode>& others = options.nameservice.others;
  const std::vector<NamenodeAnswer> answers = AskNamenodes(others, secret);
  for (size_t i = 0; i < others.size(); ++i) {
    const StatusOr<Standing>& standing = answers[i].standing;
    // The active one's image belongs to the log. A standby's may be a stale copy with a higher txid.
    const TxId rank = !standing.ok()    ? TxId(-1)
                      : standing->leads ? TxId(std::numeric_limits<int64_t>::max())
                                        : standing->imaged;
    newest_first.emplace(rank, others[i]);
  }
  std::string failures;
  for (const auto& [imaged, other] : newest_first) {
    RemoteNamenode remote(other.link, secret, clock, executor);
    StatusOr<BootstrappedStandby> made = UnavailableError("not asked");
    for (int tries = 0; tries < kTries; ++tries) {
      made = CopyFrom(&remote, options.name_dir, cluster_id, env);
      if (made.ok()) {
        made->from = other.id;
        return made;
      }
      // Another NameNode, a full disk: waiting does not help.
      if (made.status().code() != Code::kAborted && made.status().code() != Code::kUnavailable) {
        break;
      }
      std::this_thread::sleep_for(kPause);
    }
    failures += (failures.empty() ? "" : "; ") + other.id + " at " + other.link.ToString() + ": " +
                made.status().message();
  }
  return UnavailableError("no other NameNode gave its image: " + failures);
}

}  // namespace tusk::namenode
