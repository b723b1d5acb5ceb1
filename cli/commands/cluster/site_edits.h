// Carries what a user writes into the site files of `tusk install hadoop` over to their own cluster.
//
// Every start takes the edits, also while daemons run: as in Hadoop, clients then see them at once, and
// each daemon from its next start. An edit becomes an override, so of an edit and a -D the later one wins.
// Folders, addresses and security are the cluster's own, and files that set fs.defaultFS describe another one.
//
// On disk: ClusterOptions::site_edits, and a link from the cluster's conf/ to capacity-scheduler.xml.
// Fails:   an edit that cannot be applied is named. Only one that asks for a protection keeps the cluster
//          from starting.
#pragma once

#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "cli/commands/cluster/cluster_layout.h"
#include "common/base/status.h"
#include "common/config/configuration.h"

namespace tusk::cli {

// The keys of some site files, sorted by what becomes of them.
struct SiteEdits {
  std::map<std::string, std::string> applicable;
  std::map<std::string, std::string> reserved;  // Folders, addresses and security.
  std::vector<std::string> mistakes;            // A line for each key that no daemon would take.
};
SiteEdits SortSiteEdits(const Configuration& edited, const ClusterOptions& options);

// Makes overrides of the edits that are new or changed, and takes back those that are gone.
void MergeSiteEdits(const std::map<std::string, std::string>& edits, ClusterOptions* options);

// The first step of a start of the user's own cluster; for any other cluster these two do nothing. A
// cluster that exists gets the edits into its files, and one that does not into its first options.
Status TakeSiteEdits(const std::string& dir);
void AddSiteEdits(ClusterOptions* first_options);

// Fails if an edit asks for a protection that a start with these options would not give.
Status CheckSiteEditsProtect(const ClusterOptions& options);

// The second step, once the options of the start are known: links the queues' file, lists on `out` what
// is applied, and warns of the rest. A lab's cluster takes no edits, and gets only the warning.
void ReportSiteEdits(const ClusterOptions& options, std::FILE* out);

// Both steps, for a start that is given no options.
Status ApplySiteEdits(const std::string& dir, std::FILE* out);

// Links the queues' file without a start, so that `yarn rmadmin -refreshQueues` finds a new one.
void TakeQueueFile(const std::string& dir);

// For a command on the running cluster in `dir`: says which edits no start has taken yet, and sets them
// in `conf`. Otherwise `-rm` would delete for good although the user has just turned the trash on.
void UsePendingSiteEdits(const std::string& dir, const std::string& program, Configuration* conf);

}  // namespace tusk::cli
