#include "namenode/server/replace_journal.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <set>

#include "common/config/core_keys.h"
#include "common/config/journal_keys.h"
#include "common/config/resource_managers.h"
#include "common/config/yarn_keys.h"
#include "common/io/env.h"
#include "common/net/socket.h"
#include "journal/server/configured_quorums.h"
#include "journal/server/journalnode_server.h"
#include "namenode/link/remote_namenode.h"
#include "namenode/server/ask_namenodes.h"

namespace tusk::namenode {
namespace {

// The new log begins so many edits further on that no image of the old one seems to fit it, not
// even that of a NameNode which is away now and knows more.
constexpr int64_t kTxidGap = 1'000'000'000'000;

StatusOr<journal::JournalnodeOptions> OptionsWithQuorum(const Configuration& conf) {
  ASSIGN_OR_RETURN(journal::JournalnodeOptions options,
                   journal::JournalnodeOptions::FromConfiguration(conf));
  if (!options.quorums.empty()) return options;
  return InvalidArgumentError("dfs.namenode.shared.edits.dir has to name the JournalNodes");
}

bool ShareAHost(const std::vector<std::string>& addresses) {
  std::set<std::string> hosts;
  for (const std::string& address : addresses) hosts.insert(address.substr(0, address.rfind(':')));
  return hosts.size() < addresses.size();
}

// Fails unless the other JournalNodes can fill the journal in `dir` again.
Status CheckCanBeFilled(const journal::QuorumAddress& address, const ClusterSecret& secret,
                        const std::string& dir) {
  const journal::QuorumConnection quorum(address, secret);
  const journal::QuorumSurvey survey = quorum.Survey("");
  if (survey.MajorityIsIntact()) return Status::Ok();
  return FailedPreconditionError(
      "without " + dir + " no majority of the JournalNodes is intact: start the others and a " +
      address.writer.name + "; if their disks are lost, start all and add -force");
}

bool HoldsEdits(const std::string& dir) {
  const auto entries = Env::Posix()->List(dir);
  if (!entries.ok()) return entries.status().code() != Code::kNotFound;
  return std::ranges::any_of(
      *entries, [](const DirEntry& entry) { return entry.name.starts_with("edits_"); });
}

Status SetJournalAside(const std::string& dir) {
  Env* const env = Env::Posix();
  if (!env->Exists(dir)) return Status::Ok();
  // No journal can have a name with a plus in it, so the JournalNode leaves this folder alone.
  const std::string aside = dir + "+replaced-" + std::to_string(Clock::Real()->WallMillis());
  RETURN_IF_ERROR(env->Rename(dir, aside));
  RETURN_IF_ERROR(env->SyncDir(ParentDir(dir)));
  std::printf("The old journal is in %s and is not needed any more.\n", aside.c_str());
  return Status::Ok();
}

Status NothingIsLost() {
  return FailedPreconditionError(
      "a majority of the JournalNodes is intact and nothing is lost: run -replace without "
      "-force where one is damaged");
}

// Returns false if a majority is intact, so that there is nothing to do.
StatusOr<bool> RebuildForNameNodes(const Configuration& conf,
                                   const journal::QuorumConnection& quorum,
                                   const ClusterSecret& secret) {
  ASSIGN_OR_RETURN(const auto namenodes, NamenodesOfDefaultFs(conf));
  const std::vector<NamenodeAnswer> answers = AskNamenodes(namenodes, secret);
  uint64_t highest_epoch = 0;
  std::string cluster_id;
  std::string unheard;  // ids, each after a blank
  for (const auto& [id, standing] : answers) {
    if (standing.ok()) {
      highest_epoch = std::max(highest_epoch, standing->epoch);
      cluster_id = standing->cluster_id;
    } else {
      unheard += " " + id;
    }
  }
  const StatusOr<size_t> chosen = ChooseMostComplete(answers);
  if (cluster_id.empty()) return chosen.status();  // nobody has answered
  const journal::QuorumSurvey survey = quorum.Survey(cluster_id);
  if (survey.MajorityIsIntact()) {
    // The NameNodes were asked first, so the journals cannot merely be late.
    const bool older =
        chosen.ok() && survey.Newest().last.txid < answers[*chosen].standing->durable;
    if (!older) return false;
    return FailedPreconditionError(
        "the JournalNodes are older copies, and a NameNode knows newer edits: stop them, "
        "move their directories away, start them, and run this again");
  }
  RETURN_IF_ERROR(survey.CheckAllAreOurs());
  RETURN_IF_ERROR(chosen.status());
  const NamenodeAnswer& best = answers[*chosen];
  if (best.standing->durable == TxId(0) && !unheard.empty()) {
    return FailedPreconditionError("NameNode " + best.id +
                                   " knows no edit, and these do not answer:" + unheard +
                                   "; start them first");
  }
  const std::string kept = std::to_string(best.standing->durable.value());
  const journal::JournalState survivor = survey.Newest();
  if (survivor.committed > best.standing->durable) {
    return UnavailableError("NameNode " + best.id + " has read " + kept + " of the " +
                            std::to_string(survivor.committed.value()) +
                            " edits that a JournalNode still has: try again in a moment");
  }
  const TxId begin(best.standing->durable.value() + kTxidGap);
  ThreadPool executor("namenodes", 1);
  RemoteNamenode namenode(namenodes[*chosen].link, secret, Clock::Real(), &executor);
  RETURN_IF_ERROR(namenode.BeginAgainAt(begin).WithContext("NameNode " + best.id));
  RETURN_IF_ERROR(survey.Rebuild(begin, highest_epoch));

  std::printf(
      "The JournalNodes are a new quorum. It continues from NameNode %s, which knew edits up to "
      "%s.\n"
      "Later edits may be lost, if any were acknowledged.\n",
      best.id.c_str(), kept.c_str());
  if (const int64_t tail = survivor.last.txid.value() - best.standing->durable.value(); tail > 0) {
    std::printf("A JournalNode had %s more, not known to be acknowledged.\n",
                std::to_string(tail).c_str());
  }
  if (!unheard.empty())
    std::printf(
        "These did not answer and may have known more:%s. Their next start sets their "
        "images aside.\n",
        unheard.c_str());
  std::puts(
      "If files were lost, safe mode keeps their replicas until `hdfs dfsadmin -safemode "
      "forceExit`.");
  return true;
}

// The same for the ResourceManagers. They have no image, so their new log is empty. Its epochs lie
// above `epoch`.
StatusOr<bool> RebuildForResourceManagers(const journal::ResourceManagerQuorum& configured,
                                          const ClusterSecret& secret, uint64_t epoch) {
  const journal::QuorumConnection quorum(configured.address, secret);
  const journal::QuorumSurvey survey = quorum.Survey(configured.cluster_id);
  if (survey.MajorityIsIntact()) return false;
  // A ResourceManager may be elected before a surviving journal has dropped its edits. With the gap,
  // that journal only lags, and its edits cannot pass for those of the new log.
  RETURN_IF_ERROR(survey.Rebuild(TxId(survey.Newest().last.txid.value() + kTxidGap), epoch));
  std::puts(
      "The ResourceManagers have a new, empty journal: submit again the applications that were "
      "running.");
  return true;
}

StatusOr<bool> AResourceManagerListens(const Configuration& conf) {
  ASSIGN_OR_RETURN(const auto all, ResourceManagerAddresses(conf, keys::kResourceManagerAddress));
  for (const ResourceManagerAddress& one : all) {
    ASSIGN_OR_RETURN(const HostPort address, ParseHostPort(one.address, 8032));
    if (Socket::Connect(address, {.timeout = std::chrono::seconds(1)}).ok()) return true;
  }
  return false;
}

}  // namespace

Status RenewResourceManagerJournal(const Configuration& conf) {
  ASSIGN_OR_RETURN(const auto configured, journal::ResourceManagerQuorumOf(conf));
  ASSIGN_OR_RETURN(const auto of_namenodes, journal::NameNodeQuorumOf(conf));
  if (!configured.has_value() || !of_namenodes.has_value() ||
      configured->address.journal_nodes != of_namenodes->journal_nodes) {
    return Status::Ok();
  }
  // One that starts later forms the quorum by itself.
  ASSIGN_OR_RETURN(const bool runs, AResourceManagerListens(conf));
  if (!runs) return Status::Ok();
  ASSIGN_OR_RETURN(const std::string secret_file, conf.Get(keys::kClusterSecretFile));
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(secret_file));
  const journal::QuorumConnection namenodes(*of_namenodes, secret);
  const uint64_t epoch = namenodes.Survey("").Newest().epoch;
  return RebuildForResourceManagers(*configured, secret, epoch).status();
}

Status ReplaceJournal(const Configuration& conf) {
  ASSIGN_OR_RETURN(const journal::JournalnodeOptions options, OptionsWithQuorum(conf));
  if (ShareAHost(options.quorums.front().journal_nodes) &&
      !conf.IsSet(keys::kJournalNodeEditsDir.name)) {
    return InvalidArgumentError(
        "several JournalNodes run on one machine, so say which one is meant: add -D "
        "dfs.journalnode.edits.dir=FOLDER (journal1, journal2 or journal3 of a `tusk cluster`)");
  }
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  Env* const env = Env::Posix();
  RETURN_IF_ERROR(env->MakeDirs(options.edits_dir));
  const auto lock = env->Lock(JoinPath(options.edits_dir, "in_use.lock"));
  if (!lock.ok()) return lock.status().WithContext("stop this JournalNode first");
  for (const journal::QuorumAddress& address : options.quorums) {
    const std::string dir = JoinPath(options.edits_dir, address.journal);
    // The cluster may have no pair of ResourceManagers, and so no such quorum.
    if (address.writer.forms_quorum && !HoldsEdits(dir)) continue;
    RETURN_IF_ERROR(CheckCanBeFilled(address, secret, dir));
  }
  for (const journal::QuorumAddress& address : options.quorums) {
    RETURN_IF_ERROR(SetJournalAside(JoinPath(options.edits_dir, address.journal)));
  }
  std::printf("Start the JournalNode: the others fill %s, and then it counts.\n",
              options.edits_dir.c_str());
  return Status::Ok();
}

Status RebuildQuorum(const Configuration& conf) {
  ASSIGN_OR_RETURN(const journal::JournalnodeOptions options, OptionsWithQuorum(conf));
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  ASSIGN_OR_RETURN(const auto of_namenodes, journal::NameNodeQuorumOf(conf));
  ASSIGN_OR_RETURN(const auto of_resourcemanagers, journal::ResourceManagerQuorumOf(conf));
  bool rebuilt = false;
  uint64_t epoch = 0;
  if (of_namenodes.has_value()) {
    const journal::QuorumConnection quorum(*of_namenodes, secret);
    ASSIGN_OR_RETURN(rebuilt, RebuildForNameNodes(conf, quorum, secret));
    // This grows with each rebuild, even when all disks were lost, so the other quorum's does too.
    epoch = quorum.Survey("").Newest().epoch;
  }
  if (of_resourcemanagers.has_value()) {
    ASSIGN_OR_RETURN(const bool begun,
                     RebuildForResourceManagers(*of_resourcemanagers, secret, epoch));
    rebuilt = rebuilt || begun;
  }
  return rebuilt ? Status::Ok() : NothingIsLost();
}

}  // namespace tusk::namenode
