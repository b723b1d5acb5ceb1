// The auxiliary service `mapreduce_shuffle`: hands the map outputs of Java MapReduce to reducers.
//
//   GET /mapOutput?job=job_1_0001&reduce=3&map=attempt_1_0001_m_000000_0,attempt_...
//
// The header UrlHash signs port, path and query with the password of the job's token, and ReplyHash
// signs UrlHash. For each map the answer holds a short header and the reducer's partition.
//
// Threads: thread-safe; requests run on the HTTP server's pool, with one open file each.
// On disk: map tasks leave output/<attempt>/file.out and file.out.index in the application's
//          directories. Jobs write them, so neither links nor the index's numbers are trusted.
// Fails:   as Hadoop's: 400 for a malformed request, 401 for a wrong hash or an unknown job, 500
//          when an output is missing. A later error cuts the connection.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/concurrent/mutex.h"
#include "common/http/http_server.h"
#include "yarnlite/api/ids.h"

namespace tusk::yarnlite {

inline constexpr const char* kShuffleServiceName = "mapreduce_shuffle";
inline constexpr const char* kMapOutputPath = "/mapOutput";

class ShuffleHandler {
 public:
  void AddTo(HttpServer* server);

  // From now on the application's map outputs go to whoever knows `secret`. `directories` are the
  // application's own, one for each local directory.
  void Register(const ApplicationId& application, const std::string& secret,
                const std::vector<std::string>& directories) EXCLUDES(mu_);
  void Unregister(const ApplicationId& application) EXCLUDES(mu_);

  HttpResponse Serve(const HttpRequest& request) EXCLUDES(mu_);

 private:
  struct Job {
    std::string secret;
    std::vector<std::string> directories;
  };

  std::optional<Job> Find(std::string_view job_id) EXCLUDES(mu_);

  Mutex mu_;
  std::map<ApplicationId, Job> jobs_ GUARDED_BY(mu_);
};

}  // namespace tusk::yarnlite
