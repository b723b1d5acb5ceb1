// tusk-historyserver [--config DIR] [-D key=value]...: serves the pages of finished jobs until
// SIGTERM.
#include <ctime>

#include "common/base/exit.h"
#include "common/base/log.h"
#include "common/base/quantity.h"
#include "common/concurrent/timer.h"
#include "common/config/engine_keys.h"
#include "common/daemon/daemon.h"
#include "common/http/http_server.h"
#include "common/net/own_host.h"
#include "mapreduce/history/job_page.h"
#include "mapreduce/history/job_view.h"
#include "mapreduce/history/server/job_history.h"

namespace tusk::mapreduce {
namespace {

constexpr Duration kScanEvery = std::chrono::minutes(3);
constexpr size_t kJobsListed = 2000;

std::string DateText(int64_t ms) {
  const time_t seconds = ms / 1000;
  tm parts{};
  char text[64] = "";
  if (::localtime_r(&seconds, &parts) != nullptr)
    std::strftime(text, sizeof(text), "%F %T %Z", &parts);
  return text;
}

HttpResponse ListPage(JobHistory& history) {
  Html body;
  if (const Status scanned = history.Scan(); !scanned.ok()) {
    body = Markup("<p class=\"bad\">Jobs may be missing: {}</p>\n", {scanned.message()});
  }
  std::vector<FinishedJob> jobs = history.Jobs();
  if (jobs.size() > kJobsListed) {
    body +=
        HtmlParagraph(Markup("These are the newest {} of {} jobs.", {kJobsListed, jobs.size()}));
    jobs.resize(kJobsListed);
  }
  Html rows;
  for (const FinishedJob& job : jobs) {
    rows += HtmlRow({HtmlLink("/jobhistory/job/" + job.application_id, job.application_id),
                     job.name, job.user, StateHtml(job.state), DateText(job.finish_ms),
                     SecondsText(SecondsBetween(job.start_ms, job.finish_ms))});
  }
  body += HtmlTable({"Application", "Name", "User", "State", "Finished", "Time"}, rows);
  return HttpResponse::Html(HtmlPage("Job history", body));
}

HttpResponse JobPage(const JobHistory& history, const std::string& id) {
  const auto report = history.Find(id.starts_with("job_") ? "application" + id.substr(3) : id);
  if (!report.ok()) return HttpResponse::Error(report.status());
  return HttpResponse::Html(
      RenderJobPage(report->status, report->detail, report->status.finish_ms));
}

StatusOr<HostPort> ListenAddress(const Configuration& conf) {
  ASSIGN_OR_RETURN(const std::string text, conf.Get(keys::kHistoryWebAddress));
  const auto address = ParseHostPort(text);
  if (!address.ok()) return address.status().WithContext(keys::kHistoryWebAddress.name);
  return OwnHost::Find(address->host).ListenAt(*address, conf.IsSet(keys::kHistoryWebAddress.name));
}

Status Run(const Configuration& conf, const std::vector<std::string>& words) {
  RETURN_IF_ERROR(RefuseWords(words));
  RETURN_IF_ERROR(BeginDaemon("historyserver", conf));
  RETURN_IF_ERROR(CheckDaemonSecurity(conf));
  JobHistoryOptions options;
  ASSIGN_OR_RETURN(options.staging_directory, conf.Get(keys::kStagingDir));
  ASSIGN_OR_RETURN(options.done_directory, conf.Get(keys::kHistoryDoneDir));
  ASSIGN_OR_RETURN(options.max_age_ms, conf.Get(keys::kHistoryMaxAgeMs));
  ASSIGN_OR_RETURN(const auto file_system, FileSystem::Connect(conf));
  JobHistory history(options, file_system, Clock::Real());

  ASSIGN_OR_RETURN(const HostPort address, ListenAddress(conf));
  HttpServer web({.bind = address, .threads = 4});
  for (const char* path : {"/", "/jobhistory"}) {
    web.Route("GET", path, [&](HttpRequest&) { return ListPage(history); });
  }
  web.Route("GET", "/jobhistory/job/{id}",
            [&](HttpRequest& request) { return JobPage(history, request.parameters["id"]); });
  RETURN_IF_ERROR(web.Start().WithContext(keys::kHistoryWebAddress.name));
  LOG_INFO("history server is up web={}", address.ToString());

  RealTimer timer;
  const auto scan = [&] {
    if (const Status scanned = history.Scan(); !scanned.ok()) LOG_WARN("cannot scan: {}", scanned);
  };
  // No scan at the start: the list makes its own, and the NameNode may be starting, too.
  const TimerHandle scans = timer.Every(kScanEvery, scan);
  const int signal = WaitForStopSignal();
  LOG_INFO("stopping signal={}", signal);
  // A scan may be waiting for a NameNode that is gone, and nothing is lost by cutting it off.
  FlushLogs();
  ExitAtOnce(0);
}

}  // namespace
}  // namespace tusk::mapreduce

int main(int argc, char** argv) {
  constexpr char kUsage[] = "Usage: mapred historyserver [--config DIR] [-D key=value]...\n";
  return tusk::DaemonMain(argc, argv, {"tusk-historyserver", kUsage, &tusk::mapreduce::Run});
}
