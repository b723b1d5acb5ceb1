#include "yarnlite/client/yarn_client.h"

#include <cstdio>
#include <thread>
#include <utility>

#include "common/config/configuration.h"
#include "common/config/yarn_keys.h"
#include "proto/hadoop/application_client.pb.h"
#include "proto/hadoop/yarn_reports.pb.h"
#include "yarnlite/wire/convert_yarn.h"

namespace tusk::yarnlite {
namespace {

using namespace proto::yarn;  // NOLINT: only messages of this protocol
using std::chrono::milliseconds;

constexpr Duration kKillPause = milliseconds(50);

class RpcYarnClient final : public YarnClient {
 public:
  explicit RpcYarnClient(const YarnClientOptions& options)
      : proxy_(options, kApplicationClientProtocol) {}

  size_t active() const override { return proxy_.current(); }

  StatusOr<NewApplication> CreateApplication() override {
    GetNewApplicationResponseProto out;
    RETURN_IF_ERROR(Call("getNewApplication", GetNewApplicationRequestProto(), &out));
    NewApplication answer;
    ASSIGN_OR_RETURN(answer.id, FromProto(out.application_id()));
    answer.maximum = FromProto(out.maximumcapability());
    return answer;
  }

  Status Submit(const ApplicationSubmission& submission) override {
    SubmitApplicationRequestProto in;
    ToProto(submission, in.mutable_application_submission_context());
    SubmitApplicationResponseProto out;
    return Call("submitApplication", in, &out);
  }

  StatusOr<ApplicationReport> GetReport(const ApplicationId& id) override {
    GetApplicationReportRequestProto in;
    ToProto(id, in.mutable_application_id());
    GetApplicationReportResponseProto out;
    RETURN_IF_ERROR(Call("getApplicationReport", in, &out));
    return FromProto(out.application_report());
  }

  StatusOr<Credentials> GetMasterCredentials(const ApplicationId& id) override {
    MasterCredentialsRequestProto in;
    ToProto(id, in.mutable_application_id());
    MasterCredentialsResponseProto out;
    RETURN_IF_ERROR(Call("tuskGetMasterCredentials", in, &out));
    return ParseCredentials(out.credentials());
  }

  Status Kill(const ApplicationId& id, const std::string& diagnostics) override {
    KillApplicationRequestProto in;
    ToProto(id, in.mutable_application_id());
    if (!diagnostics.empty()) in.set_diagnostics(diagnostics);
    for (;;) {
      KillApplicationResponseProto out;
      RETURN_IF_ERROR(Call("forceKillApplication", in, &out));
      if (out.is_kill_completed()) return Status::Ok();
      std::this_thread::sleep_for(kKillPause);
    }
  }

  StatusOr<std::vector<ApplicationReport>> List(const ApplicationFilter& filter) override {
    GetApplicationsRequestProto in;
    for (const std::string& type : filter.types) in.add_application_types(type);
    for (const std::string& user : filter.users) in.add_users(user);
    for (const std::string& tag : filter.tags) in.add_applicationtags(tag);
    for (const ApplicationState state : filter.states) {
      in.add_application_states(static_cast<YarnApplicationStateProto>(state));
    }
    GetApplicationsResponseProto out;
    RETURN_IF_ERROR(Call("getApplications", in, &out));
    return All<ApplicationReport>(out.applications());
  }

  StatusOr<std::vector<NodeReport>> Nodes(const std::set<NodeState>& states) override {
    GetClusterNodesRequestProto in;
    for (const NodeState state : states) in.add_nodestates(static_cast<NodeStateProto>(state));
    GetClusterNodesResponseProto out;
    RETURN_IF_ERROR(Call("getClusterNodes", in, &out));
    return All<NodeReport>(out.nodereports());
  }

  StatusOr<ClusterMetrics> Metrics() override {
    GetClusterMetricsResponseProto out;
    RETURN_IF_ERROR(Call("getClusterMetrics", GetClusterMetricsRequestProto(), &out));
    return FromProto(out.cluster_metrics());
  }

  StatusOr<QueueInfo> Queue(const std::string& name, bool with_applications) override {
    GetQueueInfoRequestProto in;
    in.set_queuename(name);
    in.set_includeapplications(with_applications);
    in.set_includechildqueues(true);
    in.set_recursive(true);
    GetQueueInfoResponseProto out;
    RETURN_IF_ERROR(Call("getQueueInfo", in, &out));
    return FromProto(out.queueinfo());
  }

  StatusOr<std::vector<AttemptReport>> Attempts(const ApplicationId& id) override {
    GetApplicationAttemptsRequestProto in;
    ToProto(id, in.mutable_application_id());
    GetApplicationAttemptsResponseProto out;
    RETURN_IF_ERROR(Call("getApplicationAttempts", in, &out));
    return All<AttemptReport>(out.application_attempts());
  }

  StatusOr<std::vector<ContainerReport>> Containers(const ApplicationAttemptId& id) override {
    GetContainersRequestProto in;
    ToProto(id, in.mutable_application_attempt_id());
    GetContainersResponseProto out;
    RETURN_IF_ERROR(Call("getContainers", in, &out));
    return All<ContainerReport>(out.containers());
  }

 private:
  template <class T, class Protos>
  static StatusOr<std::vector<T>> All(const Protos& protos) {
    std::vector<T> all;
    for (const auto& proto : protos) {
      ASSIGN_OR_RETURN(T one, FromProto(proto));
      all.push_back(std::move(one));
    }
    return all;
  }

  // Every call of this protocol may be made twice, so a lost one is.
  Status Call(const char* method, const google::protobuf::MessageLite& in,
              google::protobuf::MessageLite* out) {
    return proxy_.Call(method, in, out);
  }

  ResourceManagerProxy proxy_;
};

}  // namespace

StatusOr<YarnClientOptions> YarnClientOptions::FromConfiguration(
    const Configuration& configuration) {
  ASSIGN_OR_RETURN(ProxyOptions options,
                   ProxyOptions::FromConfiguration(configuration, keys::kResourceManagerAddress));
  options.on_waiting = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); };
  return YarnClientOptions{std::move(options)};
}

StatusOr<std::unique_ptr<YarnClient>> YarnClient::Create(const YarnClientOptions& options) {
  if (options.addresses.empty()) return InvalidArgumentError("no ResourceManager is named");
  return std::unique_ptr<YarnClient>(new RpcYarnClient(options));
}

}  // namespace tusk::yarnlite
