#include "journal/server/vote_guard.h"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/grpc/transport.h"
#include "common/security/cluster_secret.h"
#include "journal/quorum/release_votes.h"
#include "journal/server/quorum_client.h"

namespace tusk::journal {
namespace {

constexpr std::string_view kWord = "--give-back-votes-of";
constexpr int kArguments = 6;  // program, kWord, process, quorum, cluster, secret's file
constexpr Duration kReleaseLimit = std::chrono::seconds(2);
constexpr char kGoHome = 'x';

// Whether the master has died; else it has sent us home.
bool WaitForDeath() {
  char word = 0;
  ssize_t got = 0;
  do {
    got = ::read(STDIN_FILENO, &word, 1);
  } while (got < 0 && errno == EINTR);
  return got == 0;
}

}  // namespace

StatusOr<std::unique_ptr<VoteGuard>> VoteGuard::Start(const std::string& shared_edits,
                                                      const std::string& cluster_id,
                                                      const std::string& process,
                                                      const std::string& secret_file) {
  SpawnOptions options;
  options.argv = {"/proc/self/exe", std::string(kWord), process,
                  shared_edits,     cluster_id,         secret_file};
  options.directory = "/";
  options.stdin_from = Stdio::Pipe();
  options.stdout_to = Stdio::Null();
  options.stderr_to = Stdio::Null();
  options.new_session = true;  // what ends the master's group must not end it
  ASSIGN_OR_RETURN(std::unique_ptr<ChildProcess> child, ChildProcess::Spawn(std::move(options)));
  child->Wait();  // the guard is its child, so that nobody need wait for that one
  return std::unique_ptr<VoteGuard>(new VoteGuard(std::move(child)));
}

VoteGuard::~VoteGuard() {
  // Without a reader there is nobody to send home.
  [[maybe_unused]] const ssize_t told = ::write(child_->stdin_pipe(), &kGoHome, 1);
}

bool VoteGuard::IsMeant(int argc, char** argv) {
  return argc == kArguments && argv[1] == kWord;
}

int VoteGuard::Run(int /*argc*/, char** argv) {
  if (::fork() != 0) return 0;
  ::prctl(PR_SET_NAME, "tusk-votes");
  for (const int signal_number : {SIGTERM, SIGINT, SIGHUP}) ::signal(signal_number, SIG_IGN);
  const std::string process = argv[2];
  const StatusOr<QuorumAddress> address = QuorumAddress::Parse(argv[3]);
  const StatusOr<ClusterSecret> secret = ClusterSecret::Load(argv[5]);
  if (!address.ok() || !secret.ok() || !WaitForDeath()) return 0;
  const GrpcLife grpc;
  const QuorumConnection quorum(*address, *secret);
  ReleaseVotesOf(process, argv[4], quorum.journals(), kReleaseLimit);
  return 0;
}

}  // namespace tusk::journal
