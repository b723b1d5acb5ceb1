#include "journal/server/journalnode_server.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/log.h"
#include "common/base/quantity.h"
#include "common/concurrent/thread_pool.h"
#include "common/config/core_keys.h"
#include "common/config/journal_keys.h"
#include "common/daemon/reach.h"
#include "common/grpc/channel.h"
#include "common/http/daemon_page.h"
#include "common/http/http_server.h"
#include "common/httpauth/authenticator.h"
#include "common/io/directory_mode.h"
#include "common/io/env.h"
#include "common/net/own_host.h"
#include "common/security/user.h"
#include "journal/server/configured_quorums.h"
#include "journal/server/journal_host.h"
#include "journal/server/journal_port.h"
#include "journal/server/journal_stub.h"
#include "journal/server/journalnode_metrics.h"

namespace tusk::journal {
namespace {

constexpr int kDefaultPort = 8485;
constexpr int kDefaultHttpPort = 8480;

// This machine by the name that the quorum has for it. The way to another member shows its address
// where that name does not.
OwnHost FindOwnHost(const QuorumAddress& quorum) {
  std::string name;
  HostPort other;
  for (const std::string& node : quorum.journal_nodes) {
    const HostPort address = ParseHostPort(node, kDefaultPort).value();
    // Without the network no name would be this machine's.
    if (node == quorum.journal_nodes.front()) WaitForNetworkIfAsked(address);
    if (ListenOnEach({address.host, 0}).ok()) {
      name = address.host;
    } else {
      other = address;
    }
  }
  return OwnHost::Find(name, other);
}

Html JournalTable(const JournalHost& host) {
  Html alerts;
  std::vector<HtmlCells> rows;
  for (const JournalHost::Report& report : host.Reports()) {
    const auto trouble = DiskTrouble("the journal in " + report.dir, report.state);
    if (trouble.has_value()) alerts += HtmlAlert(trouble->ToString());
    const char* state = report.state.admitted ? "healthy" : "joining";
    if (trouble.has_value()) state = report.state.failure.empty() ? "full" : "failed";
    const int64_t written_ms = report.stats.last_write_ms;
    rows.push_back({report.name, HtmlState(state), GroupedText(report.state.last.txid.value()),
                    written_ms == 0 ? Html() : HtmlUnbroken(DateText(written_ms)),
                    report.state.epoch, report.dir});
  }
  return alerts + HtmlRecords({"Journal", "State", "Last edit", "Written", "Epoch", "Directory"},
                              rows, "No NameNode or ResourceManager has begun a journal here.");
}

}  // namespace

StatusOr<JournalnodeOptions> JournalnodeOptions::FromConfiguration(const Configuration& conf) {
  RETURN_IF_ERROR(CheckAuthentication(conf));
  JournalnodeOptions options;
  ASSIGN_OR_RETURN(const std::string address, conf.Get(keys::kJournalNodeRpcAddress));
  auto bind = ParseHostPort(address, kDefaultPort);
  if (!bind.ok()) return bind.status().WithContext(keys::kJournalNodeRpcAddress.name);
  options.bind = *std::move(bind);
  ASSIGN_OR_RETURN(options.timeouts, JournalTimeouts::FromConfiguration(conf));
  ASSIGN_OR_RETURN(options.quorums, PossibleQuorums(conf));
  if (!conf.IsSet(keys::kJournalNodeRpcAddress.name)) {
    // A JournalNode of several machines may have site files that name nothing at all.
    const std::string name = conf.IsSet(keys::kDefaultFs.name) ? HostOrLoopback(conf, "", {}) : "";
    const OwnHost own =
        options.quorums.empty() ? OwnHost::Find(name) : FindOwnHost(options.quorums.front());
    options.bind = own.ListenAt(options.bind, /*chosen=*/false);
    const std::string warning = own.Warning(keys::kJournalNodeRpcAddress.name);
    if (!warning.empty()) LOG_WARN("{}", warning);
  }
  ASSIGN_OR_RETURN(const std::string http, conf.Get(keys::kJournalNodeHttpAddress));
  auto http_bind = ParseHostPort(http, kDefaultHttpPort);
  if (!http_bind.ok()) return http_bind.status().WithContext(keys::kJournalNodeHttpAddress.name);
  options.http_bind = *std::move(http_bind);
  options.http_is_set = conf.IsSet(keys::kJournalNodeHttpAddress.name);
  options.links = ClusterLinks::ForHdfs(conf);
  if (!options.http_is_set) options.http_bind.host = options.bind.host;
  ASSIGN_OR_RETURN(const std::string dir, conf.Get(keys::kJournalNodeEditsDir));
  const auto uri = ParseUri(dir);
  if (!uri.ok() || (!uri->scheme.empty() && uri->scheme != "file") || !uri->path.starts_with('/')) {
    return InvalidArgumentError(std::string(keys::kJournalNodeEditsDir.name) +
                                ": not an absolute local path: " + dir);
  }
  options.edits_dir = uri->path;
  ASSIGN_OR_RETURN(options.lease, conf.Get(keys::kJournalNodeLease));
  ASSIGN_OR_RETURN(options.cluster_secret_file, conf.Get(keys::kClusterSecretFile));
  return options;
}

// In the order of construction; destroyed in reverse, after Stop.
class JournalnodeServer::Parts {
 public:
  explicit Parts(const JournalnodeOptions& options)
      : options_(options), calls_("jn-calls", 2), answers_("jn-peers", 1) {}
  ~Parts() { Stop(); }

  Status Start() {
    Env* const env = Env::Posix();
    ASSIGN_OR_RETURN(const ClusterSecret secret, ClusterSecret::Load(options_.cluster_secret_file));
    RETURN_IF_ERROR(env->MakeDirs(options_.edits_dir));
    SetDirectoryMode(options_.edits_dir, 0700);
    ASSIGN_OR_RETURN(lock_, env->Lock(JoinPath(options_.edits_dir, "in_use.lock")));
    const auto dial = [this, secret](const std::string& name, const std::string& peer) {
      auto channel = std::make_unique<GrpcChannel>(
          GrpcChannel::Options{.target = peer, .caller = "journalnode"}, secret, clock_, &answers_);
      return std::make_shared<JournalStub>(std::move(channel), name, options_.timeouts, clock_,
                                           &timer_);
    };
    host_ =
        std::make_unique<JournalHost>(JournalHost::Options{.dir = options_.edits_dir,
                                                           .lease = options_.lease,
                                                           .stall_limit = options_.timeouts.write},
                                      env, clock_, dial);
    RETURN_IF_ERROR(host_->Start([&](const std::string& name, const JournalRecord& record) {
      return CheckFitsQuorum(name, record, secret);
    }));
    ASSIGN_OR_RETURN(port_,
                     JournalPort::Start(options_.bind, host_.get(), secret, clock_, &calls_));
    metrics_ = std::make_unique<JournalnodeMetrics>(
        JournalnodeMetrics::Dependencies{.address = RpcAddressText(),
                                         .dir = options_.edits_dir,
                                         .host = host_.get(),
                                         .env = env,
                                         .clock = clock_,
                                         .timer = &timer_,
                                         .registry = &registry_});
    RETURN_IF_ERROR(StartHttp());
    host_->set_http_port(http_port());
    return Status::Ok();
  }

  void Stop() {
    if (http_ != nullptr) http_->Stop();
    metrics_.reset();
    if (port_ != nullptr) port_->Stop();
    if (host_ != nullptr) host_->Stop();
  }

  int port() const { return port_->port(); }
  int http_port() const { return http_->port(); }

 private:
  std::string RpcAddressText() const {
    return HostPort{options_.bind.host.substr(0, options_.bind.host.find(',')), port()}.ToString();
  }

  Status ServeHttpAt(const HostPort& bind) {
    auto http = std::make_unique<HttpServer>(HttpServerOptions{.bind = bind, .threads = 2});
    AddMetricsRoutes(http.get(), &registry_);
    http->Route("GET", "/", Access::kUser, [this](HttpRequest& request) {
      return HttpResponse::Html(HtmlPage(options_.links.Header(request, ClusterPart::kNone),
                                         "JournalNode " + RpcAddressText(),
                                         JournalTable(*host_) + HtmlMetricsLinks()));
    });
    AddPageAliases(http.get(), {"/journalnode.html", "/index.html"}, "/");
    RequireLogin(http.get(), options_.security, options_.links);
    RETURN_IF_ERROR(http->Start());
    http_ = std::move(http);
    return Status::Ok();
  }

  Status StartHttp() {
    const Status wanted = ServeHttpAt(options_.http_bind);
    if (wanted.ok()) return wanted;
    RETURN_IF_ERROR(ServeHttpAt({options_.bind.host, 0}));
    const std::string line = "metrics are served on port " + std::to_string(http_port()) + " (" +
                             wanted.message() + "): give each JournalNode a free " +
                             std::string(keys::kJournalNodeHttpAddress.name);
    if (options_.http_is_set) {
      LOG_WARN("{}", line);
    } else {
      LOG_INFO("{}", line);
    }
    return Status::Ok();
  }

  // Our own port is not open yet, so only the others answer.
  Status CheckFitsQuorum(const std::string& name, const JournalRecord& record,
                         const ClusterSecret& secret) const {
    const auto address = std::ranges::find(options_.quorums, name, &QuorumAddress::journal);
    if (address == options_.quorums.end()) return Status::Ok();
    const QuorumConnection quorum(*address, secret);
    const Status fits = quorum.Survey(record.cluster_id).CheckMayJoin(record.member);
    if (fits.ok()) return fits;
    return FailedPreconditionError(
        JoinPath(options_.edits_dir, name) + ": " + fits.message() +
        "; correct dfs.journalnode.edits.dir, or run `tusk journalnode -replace`");
  }

  const JournalnodeOptions options_;
  const Clock* const clock_ = Clock::Real();
  RealTimer timer_;
  MetricsRegistry registry_;
  ThreadPool calls_;
  ThreadPool answers_;  // of other JournalNodes
  std::unique_ptr<FileLock> lock_;
  std::unique_ptr<JournalHost> host_;
  std::unique_ptr<JournalPort> port_;
  std::unique_ptr<JournalnodeMetrics> metrics_;
  std::unique_ptr<HttpServer> http_;
};

StatusOr<std::unique_ptr<JournalnodeServer>> JournalnodeServer::Start(
    const JournalnodeOptions& options) {
  auto parts = std::make_unique<Parts>(options);
  RETURN_IF_ERROR(parts->Start());
  return std::unique_ptr<JournalnodeServer>(new JournalnodeServer(std::move(parts)));
}

JournalnodeServer::JournalnodeServer(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
JournalnodeServer::~JournalnodeServer() = default;

int JournalnodeServer::port() const {
  return parts_->port();
}
int JournalnodeServer::http_port() const {
  return parts_->http_port();
}
void JournalnodeServer::Stop() {
  parts_->Stop();
}

}  // namespace tusk::journal
