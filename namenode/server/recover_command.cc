#include "namenode/server/recover_command.h"

#include <cstdio>
#include <iostream>
#include <string>

#include "journal/server/quorum_client.h"
#include "namenode/edits/empty_edit.h"
#include "namenode/namesystem/salvage.h"
#include "namenode/server/ask_namenodes.h"
#include "namenode/server/open_name_dirs.h"

namespace tusk::namenode {
namespace {

constexpr size_t kMostLines = 100;

bool Agrees() {
  std::string answer;
  for (;;) {
    std::cerr << "Are you ready to proceed? (Y/N)\n" << std::flush;
    if (!std::getline(std::cin, answer)) return false;
    if (answer == "Y" || answer == "y") return true;
    if (answer == "N" || answer == "n") return false;
    std::cerr << "I'm sorry, I cannot understand your response.\n";
  }
}

// In a pair, salvaging is the last resort: another NameNode has the same namespace, and whole.
Status ReadSharedLog(const NamenodeOptions& options, Salvage* salvage) {
  ASSIGN_OR_RETURN(const journal::QuorumAddress address,
                   journal::QuorumAddress::Parse(options.shared_edits, options.journal_timeouts));
  ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options.cluster_secret_file));
  RETURN_IF_ERROR(CheckNoOtherRuns(AskNamenodes(options.nameservice.others, secret)));
  RealTimer timer;
  journal::QuorumClient quorum(address, salvage->info().cluster_id, EmptyEdit(), secret,
                               Clock::Real(), &timer);
  return salvage->ReadShared(&quorum).WithContext("start the JournalNodes, which have the edits");
}

}  // namespace

Status RecoverNameDir(NamenodeOptions options, bool force) {
  ASSIGN_OR_RETURN(const NewestNameDir newest, ChooseNameDir(options));
  options.name_dir = newest.dir;
  const std::string& dir = options.name_dir;
  Salvage salvage(options.namesystem, Clock::Real(), Env::Posix(), dir);
  RETURN_IF_ERROR(salvage.Read());
  const bool shared = !options.shared_edits.empty();
  if (shared) RETURN_IF_ERROR(ReadSharedLog(options, &salvage));
  const std::vector<std::string>& lost = salvage.lost();
  if (lost.empty()) {
    std::printf("%s is whole, nothing was changed: a NameNode can start on it.\n", dir.c_str());
    return Status::Ok();
  }
  std::printf("%s is damaged. What is lost:\n", dir.c_str());
  for (size_t i = 0; i < lost.size() && i < kMostLines; ++i) std::printf("  %s\n", lost[i].c_str());
  if (lost.size() > kMostLines) {
    std::printf("  and %zu more, which lost.txt beside the damaged files will list\n",
                lost.size() - kMostLines);
  }
  std::printf(
      "%lld files and directories can be put in its place. The damaged files are kept, and "
      "DataNodes "
      "delete no replica that is not known any more.\n",
      static_cast<long long>(salvage.inodes()));
  if (shared) {
    std::puts(
        "If another NameNode is whole, start it and run -bootstrapStandby -force here instead: "
        "that "
        "loses nothing.");
  }
  std::fflush(stdout);
  if (!force && !Agrees()) return CancelledError("recovery cancelled, nothing was changed");
  ASSIGN_OR_RETURN(const std::string kept, salvage.Replace());
  RETURN_IF_ERROR(MirrorNameDir(options).status());
  std::printf("Recovered up to edit %lld. The damaged files are in %s, and lost.txt there.\n",
              static_cast<long long>(salvage.last().value()), kept.c_str());
  if (salvage.last_token() > 0) {
    std::puts("Earlier logins and tokens have ended: `tusk users renew --all` writes new ones.");
  }
  if (shared) {
    std::puts(
        "This namespace needs a new edit log: stop the JournalNodes, move their directories away, "
        "start them, and run `tusk namenode -initializeSharedEdits` here.");
  }
  return Status::Ok();
}

}  // namespace tusk::namenode
