#include "yarnlite/resourcemanager/web/cluster_pages.h"

#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include "common/base/text.h"
#include "yarnlite/resourcemanager/web/application_proxy.h"
#include "yarnlite/resourcemanager/web/json_object.h"
#include "yarnlite/resourcemanager/web/overview_pages.h"

namespace tusk::yarnlite {
namespace {

std::string ApplicationJson(const ApplicationReport& report) {
  JsonObject json;
  json.Add("id", report.id.ToString()).Add("user", report.user).Add("name", report.name);
  json.Add("queue", report.queue).Add("applicationType", report.type);
  json.Add("state", std::string(ApplicationStateName(report.state)));
  json.Add("finalStatus", std::string(FinalStatusName(report.final_status)));
  json.Add("progress", static_cast<int64_t>(report.progress * 100));
  json.Add("trackingUrl", report.tracking_url).Add("diagnostics", report.diagnostics);
  json.Add("clusterId", report.id.cluster_timestamp);
  json.Add("startedTime", report.start_time_ms).Add("launchTime", report.launch_time_ms);
  json.Add("finishedTime", report.finish_time_ms);
  json.Add("allocatedMB", report.used.memory_mb);
  json.Add("allocatedVCores", int64_t{report.used.vcores});
  json.Add("runningContainers", int64_t{report.used_containers});
  json.Add("memorySeconds", report.memory_seconds).Add("vcoreSeconds", report.vcore_seconds);
  json.Add("priority", int64_t{report.priority});
  return json.Text();
}

std::string NodeJson(const NodeReport& node) {
  const Resource free = Left(node.capability, node.used);
  JsonObject json;
  json.Add("rack", node.rack).Add("state", std::string(NodeStateName(node.state)));
  json.Add("id", node.id.ToString()).Add("nodeHostName", node.id.host);
  json.Add("nodeHTTPAddress", node.http_address);
  json.Add("lastHealthUpdate", node.last_health_report_ms).Add("healthReport", node.health_report);
  json.Add("numContainers", int64_t{node.containers});
  json.Add("usedMemoryMB", node.used.memory_mb).Add("availMemoryMB", free.memory_mb);
  json.Add("usedVirtualCores", int64_t{node.used.vcores});
  json.Add("availableVirtualCores", int64_t{free.vcores});
  return json.Text();
}

std::string InfoJson(const ResourceManager& core) {
  JsonObject json;
  json.Add("id", core.options().start_ms).Add("startedOn", core.options().start_ms);
  json.Add("state", std::string("STARTED")).Add("haState", std::string("ACTIVE"));
  json.Add("resourceManagerVersion", std::string("Tusk"));
  return JsonObject().AddRaw("clusterInfo", json.Text()).Text();
}

std::string MetricsJson(const ResourceManager& core) {
  const auto [used, total] = core.UsedAndTotal();
  const ClusterMetrics nodes = core.Metrics();
  int64_t running = 0, pending = 0, completed = 0, failed = 0, killed = 0, containers = 0;
  const auto applications = core.Applications();
  for (const ApplicationReport& report : applications) {
    running += report.state == ApplicationState::kRunning;
    pending += report.state == ApplicationState::kAccepted;
    completed += report.state == ApplicationState::kFinished;
    failed += report.state == ApplicationState::kFailed;
    killed += report.state == ApplicationState::kKilled;
    containers += report.used_containers;
  }
  JsonObject json;
  json.Add("appsSubmitted", static_cast<int64_t>(applications.size()));
  json.Add("appsCompleted", completed).Add("appsPending", pending).Add("appsRunning", running);
  json.Add("appsFailed", failed).Add("appsKilled", killed);
  const Resource free = Left(total, used);
  json.Add("allocatedMB", used.memory_mb).Add("availableMB", free.memory_mb);
  json.Add("totalMB", total.memory_mb).Add("allocatedVirtualCores", int64_t{used.vcores});
  json.Add("availableVirtualCores", int64_t{free.vcores});
  json.Add("totalVirtualCores", int64_t{total.vcores}).Add("containersAllocated", containers);
  json.Add("totalNodes", int64_t{nodes.node_managers}).Add("activeNodes", int64_t{nodes.active});
  json.Add("lostNodes", int64_t{nodes.lost}).Add("unhealthyNodes", int64_t{nodes.unhealthy});
  json.Add("shutdownNodes", int64_t{nodes.shut_down});
  return JsonObject().AddRaw("clusterMetrics", json.Text()).Text();
}

bool Wants(const HttpRequest& request, const char* name, std::string_view value) {
  const std::string_view wanted = request.Query(name);
  if (wanted.empty()) return true;
  for (const std::string_view one : Split(wanted, ',')) {
    if (EqualsIgnoringCase(one, value)) return true;
  }
  return false;
}

bool WantsOneOf(const HttpRequest& request, const char* name, const std::set<std::string>& values) {
  return request.Query(name).empty() || std::ranges::any_of(values, [&](const std::string& value) {
           return Wants(request, name, value);
         });
}

// A number of the query, or `fallback` where it is not given.
StatusOr<int64_t> NumberOf(const HttpRequest& request, const char* name, int64_t fallback) {
  const std::string_view text = request.Query(name);
  if (text.empty()) return fallback;
  if (const auto number = ParseNumberWithin<int64_t>(text, 0)) return *number;
  return InvalidArgumentError(std::string(name) + " must be a number, not " + std::string(text));
}

StatusOr<std::string> ApplicationsJson(const ResourceManager& core, const HttpRequest& request) {
  constexpr int64_t kLast = std::numeric_limits<int64_t>::max();
  ASSIGN_OR_RETURN(const int64_t limit, NumberOf(request, "limit", kLast));
  ASSIGN_OR_RETURN(const int64_t started_from, NumberOf(request, "startedTimeBegin", 0));
  ASSIGN_OR_RETURN(const int64_t started_to, NumberOf(request, "startedTimeEnd", kLast));
  ASSIGN_OR_RETURN(const int64_t finished_from, NumberOf(request, "finishedTimeBegin", 0));
  ASSIGN_OR_RETURN(const int64_t finished_to, NumberOf(request, "finishedTimeEnd", kLast));
  const auto within = [](int64_t from, int64_t time, int64_t to) {
    return from <= time && time <= to;
  };
  std::vector<std::string> all;
  for (const ApplicationReport& report : core.Applications()) {
    if (std::ssize(all) >= limit) break;
    const std::string_view state = ApplicationStateName(report.state);
    if (Wants(request, "states", state) && Wants(request, "state", state) &&
        Wants(request, "finalStatus", FinalStatusName(report.final_status)) &&
        Wants(request, "applicationTypes", report.type) && Wants(request, "user", report.user) &&
        Wants(request, "queue", report.queue) && Wants(request, "name", report.name) &&
        WantsOneOf(request, "applicationTags", report.tags) &&
        within(started_from, report.start_time_ms, started_to) &&
        within(finished_from, report.finish_time_ms, finished_to)) {
      all.push_back(ApplicationJson(report));
    }
  }
  return JsonObject().AddRaw("apps", JsonObject().AddRaw("app", JsonArray(all)).Text()).Text();
}

HttpResponse OneApplicationJson(const ResourceManager& core, const std::string& text) {
  const auto id = ApplicationId::Parse(text);
  if (!id.ok()) return HttpResponse::Error(id.status());
  const auto report = core.Report({}, *id);
  if (!report.ok()) return HttpResponse::Error(report.status());
  return HttpResponse::Json(JsonObject().AddRaw("app", ApplicationJson(report->report)).Text());
}

std::string NodesJson(const ResourceManager& core, const HttpRequest& request) {
  std::vector<std::string> all;
  for (const NodeReport& node : core.Nodes()) {
    if (Wants(request, "states", NodeStateName(node.state))) all.push_back(NodeJson(node));
  }
  return JsonObject().AddRaw("nodes", JsonObject().AddRaw("node", JsonArray(all)).Text()).Text();
}

}  // namespace

void AddClusterPages(HttpServer* server, const ResourceManager* core, const ClusterLinks& links) {
  AddOverviewPages(server, core, links);
  AddApplicationProxy(server, core, links);
  const auto json = [&](const char* path, auto make) {
    server->Route("GET", path, [core, make](HttpRequest& request) {
      return HttpResponse::Json(make(*core, request));
    });
  };
  const auto info = [](const ResourceManager& c, HttpRequest&) { return InfoJson(c); };
  json("/ws/v1/cluster", info);
  json("/ws/v1/cluster/info", info);
  json("/ws/v1/cluster/metrics",
       [](const ResourceManager& c, HttpRequest&) { return MetricsJson(c); });
  server->Route("GET", "/ws/v1/cluster/apps", [core](HttpRequest& request) {
    const StatusOr<std::string> applications = ApplicationsJson(*core, request);
    return applications.ok() ? HttpResponse::Json(*applications)
                             : HttpResponse::Error(applications.status());
  });
  json("/ws/v1/cluster/nodes",
       [](const ResourceManager& c, HttpRequest& r) { return NodesJson(c, r); });
  server->Route("GET", "/ws/v1/cluster/apps/{id}", [core](HttpRequest& request) {
    return OneApplicationJson(*core, request.parameters["id"]);
  });
}

std::vector<MetricsBean> AddClusterBeans(MetricsRegistry* registry, const ResourceManager* core) {
  std::vector<MetricsBean> beans;
  MetricsBean cluster = registry->AddBean("ResourceManager", "ClusterMetrics");
  const auto nodes = [&](const char* name, const char* help, int ClusterMetrics::* field) {
    cluster.AddGauge(name, help, [core, field] { return core->Metrics().*field; });
  };
  nodes("NumActiveNMs", "NodeManagers that run", &ClusterMetrics::active);
  nodes("NumLostNMs", "NodeManagers that were lost", &ClusterMetrics::lost);
  nodes("NumUnhealthyNMs", "NodeManagers that report themselves unhealthy",
        &ClusterMetrics::unhealthy);
  nodes("NumShutdownNMs", "NodeManagers that were shut down", &ClusterMetrics::shut_down);
  beans.push_back(std::move(cluster));

  MetricsBean queue =
      registry->AddBean("ResourceManager", "QueueMetrics", {{"Queue", "root.default"}});
  queue.AddGauge("AllocatedMB", "Memory in containers",
                 [core] { return core->UsedAndTotal().first.memory_mb; });
  queue.AddGauge("AllocatedVCores", "vcores in containers",
                 [core] { return core->UsedAndTotal().first.vcores; });
  queue.AddGauge("AvailableMB", "Memory that is free", [core] {
    const auto [used, total] = core->UsedAndTotal();
    return Left(total, used).memory_mb;
  });
  queue.AddGauge("AvailableVCores", "vcores that are free", [core] {
    const auto [used, total] = core->UsedAndTotal();
    return Left(total, used).vcores;
  });
  const auto applications = [&](const char* name, const char* help, ApplicationState state) {
    queue.AddGauge(name, help, [core, state] {
      const auto reports = core->Applications();
      return std::count_if(reports.begin(), reports.end(),
                           [&](const ApplicationReport& r) { return r.state == state; });
    });
  };
  applications("AppsRunning", "Applications that run", ApplicationState::kRunning);
  applications("AppsPending", "Applications that wait", ApplicationState::kAccepted);
  applications("AppsCompleted", "Finished applications still listed", ApplicationState::kFinished);
  applications("AppsFailed", "Failed applications still listed", ApplicationState::kFailed);
  applications("AppsKilled", "Killed applications still listed", ApplicationState::kKilled);
  beans.push_back(std::move(queue));
  return beans;
}

}  // namespace tusk::yarnlite
