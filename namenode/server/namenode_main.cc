// tusk-namenode [--config DIR] [-D key=value]...
//     [-format [-clusterid ID] [-force] [-nonInteractive] | -bootstrapStandby [-force] ... |
//      -initializeSharedEdits | -restore FILE | -recover [-force]]
//
// Without these it runs until SIGTERM. Exit 0: stopped, or done; 1: one line on stderr says why
// not.
#include <sys/prctl.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <optional>
#include <string>

#include "common/base/log.h"
#include "common/base/text.h"
#include "common/concurrent/thread_pool.h"
#include "common/config/configuration.h"
#include "common/config/core_keys.h"
#include "common/config/hdfs_keys.h"
#include "common/daemon/daemon.h"
#include "common/grpc/transport.h"
#include "common/io/env.h"
#include "journal/server/vote_guard.h"
#include "namenode/edits/backup.h"
#include "namenode/edits/origin.h"
#include "namenode/edits/storage_dir.h"
#include "namenode/server/bootstrap_standby.h"
#include "namenode/server/execute_again.h"
#include "namenode/server/namenode_server.h"
#include "namenode/server/open_journal.h"
#include "namenode/server/open_name_dirs.h"
#include "namenode/server/recover_command.h"
#include "namenode/server/replace_journal.h"
#include "namenode/viewer/viewer_commands.h"

namespace tusk::namenode {
namespace {

constexpr char kUsage[] =
    "Usage: tusk namenode [--config DIR] [-D key=value]... [-regular]\n"
    "       tusk namenode -format [-clusterid ID] [-force] [-nonInteractive]\n"
    "       tusk namenode -restore FILE\n"
    "       tusk namenode -recover [-force]\n"
    "       tusk namenode -bootstrapStandby [-force] [-nonInteractive]\n"
    "       tusk namenode -initializeSharedEdits\n"
    "Runs a NameNode until SIGTERM, or, on dfs.namenode.name.dir: makes a new namespace, or one "
    "from\n"
    "a backup that `hdfs dfsadmin -fetchImage` took; salvages a damaged one; takes the image of "
    "another\n"
    "NameNode of the nameservice; hands the edit log to the JournalNodes of "
    "dfs.namenode.shared.edits.dir.\n";

struct Command {
  bool format = false;
  bool bootstrap = false;
  bool recover = false;
  bool force = false;
  bool non_interactive = false;
  bool initialize_shared_edits = false;
  std::string cluster_id;
  std::string backup;  // to be restored
};

StatusOr<Command> ParseCommand(const std::vector<std::string>& words) {
  Command command;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    // Hadoop's name for a start without an option.
    if (EqualsIgnoringCase(word, "-regular") && words.size() == 1) break;
    if (word == "-format") {
      command.format = true;
    } else if (word == "-bootstrapStandby" && i == 0) {
      command.bootstrap = true;
    } else if (word == "-recover" && i == 0) {
      command.recover = true;
    } else if (word == "-force" && (command.format || command.bootstrap || command.recover)) {
      command.force = true;
    } else if (EqualsIgnoringCase(word, "-nonInteractive") &&
               (command.format || command.bootstrap)) {
      command.non_interactive = true;
    } else if (EqualsIgnoringCase(word, "-clusterid") && command.format) {
      if (++i == words.size()) return InvalidArgumentError("-clusterid needs an id");
      command.cluster_id = words[i];
    } else if (word == "-initializeSharedEdits" && words.size() == 1) {
      command.initialize_shared_edits = true;
    } else if (word == "-restore" && words.size() <= 2) {
      if (++i == words.size()) return InvalidArgumentError("-restore needs a backup file");
      command.backup = words[i];
    } else if (word == "-upgrade" || word == "-rollback" || word == "-importCheckpoint" ||
               word == "-finalize" || word == "-upgradeOnly" || word == "-rollingUpgrade" ||
               word == "-backup" || word == "-checkpoint" || word == "-metadataVersion") {
      return UnimplementedError(word + " is not supported yet");
    } else {
      return InvalidArgumentError("unknown option " + word + "\n" + kUsage);
    }
  }
  return command;
}

// Asks whoever sits at the terminal, in Hadoop's words.
bool AgreesToReformat(const std::string& dir) {
  std::string answer;
  for (;;) {
    std::cerr << "Re-format filesystem in Storage Directory root= " << dir
              << "; location= null ? (Y or N) " << std::flush;
    if (!std::getline(std::cin, answer)) return false;
    if (answer == "Y" || answer == "y") return true;
    if (answer == "N" || answer == "n") return false;
    std::cerr << "Invalid input: " << answer << "\n";
  }
}

// Also when its VERSION file is lost: image and edits may be whole.
bool HoldsNamespace(const std::string& dir) {
  return Env::Posix()->Exists(JoinPath(dir, "current"));
}

// Keys by which an operator guards a cluster against -format, -force included.
Status CheckMayFormat(const Configuration& conf, const std::string& dir) {
  ASSIGN_OR_RETURN(const bool allowed, conf.Get(keys::kFormatAllowed));
  if (!allowed) {
    return FailedPreconditionError(std::string(keys::kFormatAllowed.name) +
                                   " is false: nothing is formatted");
  }
  ASSIGN_OR_RETURN(const bool only_new, conf.Get(keys::kReformatDisabled));
  if (!only_new || !HoldsNamespace(dir)) return Status::Ok();
  return FailedPreconditionError(std::string(keys::kReformatDisabled.name) + " is true, and " +
                                 dir + " holds a namespace: it is not formatted again");
}

// Ok when nothing is lost, or whoever asks agrees to it.
Status CheckMayReplace(const Command& command, const Configuration& conf,
                       const NamenodeOptions& options) {
  for (const std::string& dir : options.name_dirs) {
    RETURN_IF_ERROR(CheckMayFormat(conf, dir));
    if (!HoldsNamespace(dir)) continue;
    if (!command.force && command.non_interactive) {
      return FailedPreconditionError(
          "Running in non-interactive mode, and data appears to exist in Storage Directory root= " +
          dir + "; location= null. Not formatting.");
    }
    if (!command.force && !AgreesToReformat(dir)) {
      return CancelledError("Format aborted in Storage Directory root= " + dir +
                            "; location= null");
    }
    RETURN_IF_ERROR(StorageDir::Lock(Env::Posix(), dir).status());
  }
  return Status::Ok();
}

// Our own image is kept beside the new one. It may hold files that the log does not know, when the
// JournalNodes were put back from a copy or built anew without us.
Status FetchImage(NamenodeOptions options) {
  RETURN_IF_ERROR(UseNewestNameDir(&options));
  Env* const env = Env::Posix();
  ASSIGN_OR_RETURN(auto storage, StorageDir::Open(env, options.name_dir));
  const NamespaceInfo info = storage->info();
  const std::string kept =
      JoinPath(options.name_dir, "replaced-" + std::to_string(Clock::Real()->WallMillis()));
  RETURN_IF_ERROR(env->MakeDirs(JoinPath(kept, "edits")));
  RETURN_IF_ERROR(CopyImageFolder(env, storage->image_dir(), JoinPath(kept, "image")));
  RETURN_IF_ERROR(env->WriteFileAtomically(JoinPath(kept, "VERSION"), FormatVersion(info)));
  storage.reset();  // its lock
  ThreadPool answers("nn-bootstrap", 1);
  const auto made = BootstrapStandby(options, env, Clock::Real(), &answers, info.cluster_id);
  if (!made.ok()) {
    if (StorageDir::IsFormatted(env, options.name_dir)) RETURN_IF_ERROR(env->RemoveTree(kept));
    return UnavailableError(
        "the image in " + options.name_dir + " does not fit the edit log, and " +
        made.status().message() +
        "; start another NameNode first, or, if none is left, see `tusk namenode -recover`");
  }
  LOG_WARN(
      "the image of {} was taken, with edits up to {}; ours is in {} until somebody removes it",
      made->from, made->txid, kept);
  return CopyToOtherNameDirs(options);
}

Status Bootstrap(const Command& command, const Configuration& conf,
                 const NamenodeOptions& options) {
  RETURN_IF_ERROR(CheckMayReplace(command, conf, options));
  ThreadPool answers("nn-bootstrap", 1);
  ASSIGN_OR_RETURN(const BootstrappedStandby made,
                   BootstrapStandby(options, Env::Posix(), Clock::Real(), &answers));
  RETURN_IF_ERROR(CopyToOtherNameDirs(options));
  std::printf(
      "Storage directory %s has the image of %s (cluster %s, block pool %s, edits up to %s).\n",
      options.name_dir.c_str(), made.from.c_str(), made.info.cluster_id.c_str(),
      made.info.block_pool_id.c_str(), std::to_string(made.txid.value()).c_str());
  return Status::Ok();
}

Status BeginSharedLog(NamenodeOptions options) {
  RETURN_IF_ERROR(UseNewestNameDir(&options));
  RETURN_IF_ERROR(HandOverJournal(options));
  RETURN_IF_ERROR(CopyToOtherNameDirs(options));
  // The command has done its own work and cannot be repeated, so this must not fail it.
  if (const Status renewed = RenewResourceManagerJournal(options.configuration); !renewed.ok()) {
    std::fprintf(stderr,
                 "The ResourceManagers' journal was not checked (%s): if neither becomes active, "
                 "run `tusk journalnode -replace -force`.\n",
                 renewed.message().c_str());
  }
  return Status::Ok();
}

Status Format(const Command& command, const Configuration& conf, const NamenodeOptions& options) {
  RETURN_IF_ERROR(CheckMayReplace(command, conf, options));
  RETURN_IF_ERROR(CheckMayBeginSharedLog(options));
  ASSIGN_OR_RETURN(const NamespaceInfo info,
                   StorageDir::Format(Env::Posix(), options.name_dir, command.cluster_id,
                                      options.rpc_bind.host, Clock::Real()->WallMillis()));
  RETURN_IF_ERROR(CopyToOtherNameDirs(options));
  for (const std::string& dir : options.name_dirs) {
    RETURN_IF_ERROR(NoteOrigin(dir));
    std::printf(
        "Storage directory %s has been successfully formatted (cluster %s, block pool %s).\n",
        dir.c_str(), info.cluster_id.c_str(), info.block_pool_id.c_str());
  }
  return options.shared_edits.empty() ? Status::Ok() : BeginSharedLog(options);
}

Status Restore(const std::string& backup, const NamenodeOptions& options) {
  for (const std::string& dir : options.name_dirs) {
    if (dir == options.name_dir || !HoldsNamespace(dir)) continue;
    return FailedPreconditionError(
        dir +
        " is not empty: start the NameNode, which fills its other directories from there, or " +
        "move " + JoinPath(dir, "current") + " away to put the backup in its place");
  }
  ASSIGN_OR_RETURN(const BackupHead head, RestoreBackup(Env::Posix(), backup, options.name_dir));
  RETURN_IF_ERROR(MarkAsCopy(options.name_dir));
  RETURN_IF_ERROR(CopyToOtherNameDirs(options));
  std::printf(
      "Restored %s to %s: cluster %s, %lld files and directories, as of edit %lld.\n"
      "If DataNodes hold newer data, the NameNode stays in safe mode until `hdfs dfsadmin "
      "-safemode "
      "forceExit` deletes it.\n",
      backup.c_str(), options.name_dir.c_str(), head.info.cluster_id.c_str(),
      static_cast<long long>(head.tag.inodes), static_cast<long long>(head.tag.txid.value()));
  if (head.tag.last_token_sequence > 0) {
    std::puts(
        "The backup's logins and tokens have ended: `tusk users renew --all` writes new ones.");
  }
  if (!options.shared_edits.empty()) {
    std::puts("Leave the JournalNodes as they are: the NameNode applies the edits that they have.");
  }
  return Status::Ok();
}

// As in Hadoop, a format needs no address: the NameNode may get it from -fs when it starts.
Configuration WithAnyAddress(Configuration conf) {
  const bool names_hdfs = !conf.Get(keys::kDefaultFs).value_or("").starts_with("file:");
  if (!names_hdfs && conf.ForPrefix(keys::kNameNodeRpcAddress.name).empty())
    conf.Set(keys::kNameNodeRpcAddress.name, "127.0.0.1");
  return conf;
}

Status Run(const Configuration& given, const std::vector<std::string>& words) {
  ASSIGN_OR_RETURN(const Command command, ParseCommand(words));
  const Configuration for_all = command.format ? WithAnyAddress(given) : given;
  ASSIGN_OR_RETURN(const NamenodeOptions options, NamenodeOptions::FromConfiguration(for_all));
  const Configuration& conf = options.configuration;
  if (!command.backup.empty()) return Restore(command.backup, options);
  const GrpcLife grpc;
  if (command.recover) return RecoverNameDir(options, command.force);
  if (command.format) return Format(command, conf, options);
  if (command.bootstrap) return Bootstrap(command, conf, options);
  if (command.initialize_shared_edits) return BeginSharedLog(options);
  RETURN_IF_ERROR(BeginDaemon("namenode", conf));
  const bool takes_image = TakesImageFirst();
  if (takes_image) RETURN_IF_ERROR(FetchImage(options));
  ASSIGN_OR_RETURN(
      const auto server,
      NamenodeServer::Start(options, {.took_image = takes_image, .reload = &ReloadConfiguration}));
  LOG_INFO("NameNode is up rpc={}:{} http={} link={}", options.rpc_bind.host, server->rpc_port(),
           server->http_port(), server->link_port());
  const int signal = WaitForStopSignal();
  LOG_INFO("stopping signal={}", signal);
  server->Stop();
  return Status::Ok();
}

}  // namespace
}  // namespace tusk::namenode

int main(int argc, char** argv) {
  if (tusk::journal::VoteGuard::IsMeant(argc, argv)) {
    return tusk::journal::VoteGuard::Run(argc, argv);
  }
  if (tusk::namenode::IsViewerCommand(argc, argv))
    return tusk::namenode::RunViewerCommand(argc, argv);
  // One that has executed itself again would be called "exe" in ps and pkill.
  ::prctl(PR_SET_NAME, "tusk-namenode");
  return tusk::DaemonMain(argc, argv,
                          {"tusk-namenode", tusk::namenode::kUsage, &tusk::namenode::Run});
}
