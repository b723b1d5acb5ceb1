#include "yarnlite/nodemanager/web/node_pages.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>

#include "common/base/text.h"
#include "common/http/html.h"
#include "yarnlite/nodemanager/logs.h"

namespace tusk::yarnlite {
namespace {

HttpResponse StatePage(const NodeManager& core) {
  const NodeHeartbeat state = core.Heartbeat();
  Html body = Markup(
      "<p>{}, {} MB measured in {} containers</p>\n",
      {core.options().capability.ToString(), state.used_memory_mb, state.running_containers});
  if (!state.health_report.empty()) {
    body += Markup("<p class=bad><b>Unhealthy:</b> {}</p>\n", {state.health_report});
  }
  Html list;
  for (const ContainerStatus& status : core.Registration().containers) {
    const std::string id = status.id.ToString();
    list += Markup("<li>{}</li>\n", {HtmlLink("/node/containerlogs/" + id, id)});
  }
  body += Markup("<ul>\n{}</ul>\n", {list});
  return HttpResponse::Html(HtmlPage("NodeManager " + core.options().id.ToString(), body));
}

HttpResponse LogListPage(const NodeManager& core, const std::string& text) {
  const auto id = ContainerId::Parse(text);
  if (!id.ok()) return HttpResponse::Error(id.status());
  Html list;
  for (const LogFile& file : ListLogs(core.options().log_dirs, id->attempt.application)) {
    if (file.container != *id) continue;
    const std::string url = "/node/containerlogs/" + text + "/" + PercentEncode(file.name);
    list += Markup("<li>{} {} bytes</li>\n", {HtmlLink(url, file.name), file.size_bytes});
  }
  if (list.empty()) {
    return HttpResponse::Error(NotFoundError("no logs of " + text + " on this node"));
  }
  return HttpResponse::Html(HtmlPage("Logs of " + text, Markup("<ul>\n{}</ul>\n", {list})));
}

// "/CONTAINER/FILE", as our own pages write it, or "/CONTAINER/USER", as Hadoop's do.
bool NamesOwner(const NodeManager& core, HttpRequest& request) {
  const auto id = ContainerId::Parse(request.parameters["container"]);
  if (!id.ok()) return false;
  const std::string& name = request.parameters["file"];
  const std::string owner = core.OwnerOf(id->attempt.application);
  if (!owner.empty() && name != owner) return false;
  const auto files = ListLogs(core.options().log_dirs, id->attempt.application);
  return std::ranges::none_of(
      files, [&](const LogFile& file) { return file.container == *id && file.name == name; });
}

HttpResponse LogText(const NodeManager& core, HttpRequest& request) {
  const auto id = ContainerId::Parse(request.parameters["container"]);
  if (!id.ok()) return HttpResponse::Error(id.status());
  const auto file = OpenLog(core.options().log_dirs, *id, request.parameters["file"]);
  if (!file.ok()) return HttpResponse::Error(file.status());
  const int fd = *file;
  std::shared_ptr<void> owner(nullptr, [fd](void*) { ::close(fd); });
  struct stat info{};
  if (::fstat(fd, &info) != 0) return HttpResponse::Error(ErrnoError("stat", errno));
  // Both may count from the file's end.
  const auto place = [&](const char* name, int64_t otherwise) {
    int64_t at = ParseNumber<int64_t>(request.Query(name)).value_or(otherwise);
    if (at < 0) at += info.st_size;
    return std::clamp<int64_t>(at, 0, info.st_size);
  };
  const int64_t start = place("start", 0);
  const int64_t end = std::max(start, place("end", info.st_size));
  HttpResponse response;
  response.files.push_back({fd, start, end - start, std::move(owner)});
  return response;
}

HttpResponse ApplicationLogs(const NodeManager& core, const std::string& text) {
  const auto id = ApplicationId::Parse(text);
  if (!id.ok()) return HttpResponse::Error(id.status());
  std::string lines;
  for (const LogFile& file : ListLogs(core.options().log_dirs, *id)) {
    lines += file.container.ToString() + "\t" + file.name + "\t" + std::to_string(file.size_bytes) +
             "\t" + std::to_string(file.modified_ms) + "\n";
  }
  return HttpResponse::Text(200, lines);
}

}  // namespace

void AddNodePages(HttpServer* server, const NodeManager* core) {
  server->Route("GET", "/", [core](HttpRequest&) { return StatePage(*core); });
  server->Route("GET", "/node", [core](HttpRequest&) { return StatePage(*core); });
  const auto list = [core](HttpRequest& request) {
    return LogListPage(*core, request.parameters["container"]);
  };
  const auto text = [core](HttpRequest& request) { return LogText(*core, request); };
  // Hadoop has the same pages in two places, with the application's owner in their address.
  for (const std::string place : {"/node/containerlogs", "/containerlogs"}) {
    server->Route("GET", place + "/{container}", list);
    server->Route("GET", place + "/{container}/{file}", [core, list, text](HttpRequest& request) {
      return NamesOwner(*core, request) ? list(request) : text(request);
    });
    server->Route("GET", place + "/{container}/{user}/{file}", text);
  }
  server->Route("GET", "/ws/v1/node/applications/{application}/logs", [core](HttpRequest& request) {
    return ApplicationLogs(*core, request.parameters["application"]);
  });
}

MetricsBean AddNodeBean(MetricsRegistry* registry, const NodeManager* core,
                        const Localizer* localizer, const LocalFileService* files) {
  MetricsBean bean = registry->AddBean("NodeManager", "NodeManagerMetrics");
  bean.AddCounter("ContainersLaunched", "Containers that were accepted",
                  [core] { return core->started(); });
  bean.AddGauge("ContainersRunning", "Containers whose process runs",
                [core] { return core->running(); });
  bean.AddGauge("ContainerUsedMemMB", "Memory measured in containers",
                [core] { return core->used_bytes() >> 20; });
  bean.AddGauge("CapacityMB", "Memory for containers",
                [core] { return core->options().capability.memory_mb; });
  bean.AddGauge("CapacityVCores", "vcores for containers",
                [core] { return core->options().capability.vcores; });
  bean.AddCounter("LocalizedCacheHits", "Files that were here already",
                  [localizer] { return localizer->stats().hits; });
  bean.AddCounter("LocalizedCacheMisses", "Files that had to be fetched",
                  [localizer] { return localizer->stats().misses; });
  bean.AddGauge("LocalizedCacheBytes", "Bytes of localized files",
                [localizer] { return localizer->stats().cached_bytes; });
  bean.AddCounter("LocalFileServiceBytes", "Bytes of local files handed out",
                  [files] { return files->served_bytes(); });
  return bean;
}

}  // namespace tusk::yarnlite
