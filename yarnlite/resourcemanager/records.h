// The durable part of applications and nodes, to and from the records of the ResourceManager's log.
//
// On disk: docs/formats/resourcemanager-log.md.
// Threads: not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "yarnlite/resourcemanager/applications.h"
#include "yarnlite/resourcemanager/nodes.h"
#include "yarnlite/resourcemanager/state/state_edits.h"

namespace tusk::yarnlite {

// A term is the time for which one ResourceManager is active.
struct TermHeader {
  int64_t log_id = 0;    // the start of the first term; part of container tokens
  int64_t start_ms = 0;  // later than that of any term before; part of new application ids
  int64_t number = 0;    // counted from 0; the epoch in container ids
};

struct StoredApplication {
  Application application;  // Its only container is its master's.
  Status damage;            // If not ok, only the id is certain to be there.
};

// By user: the application ids that were given out in secure mode, and not yet submitted.
using ReservedIds = std::map<std::string, std::set<ApplicationId>>;

struct StoredState {
  TermHeader term;                              // the one that begins now
  std::vector<StoredApplication> applications;  // in the order of their submission
  std::vector<Node> nodes;
  std::map<std::string, int64_t> drains;  // by host: until when, in ms
  ReservedIds reserved_ids;
};

// Fails only for an unreadable header. Unknown keys and unreadable nodes are left out.
StatusOr<StoredState> DecodeRecords(const StateRecords& records, int64_t now_ms);

// The record of how an application's master is started.
std::string EncodeLaunchRecord(const ContainerLaunchContext& context);

// What has changed since the records were last written.
class ChangedRecords {
 public:
  void Add(const ApplicationId& id) { applications_.insert(id); }
  void Add(const NodeId& id) { nodes_.insert(id); }
  void AddLaunch(const ApplicationId& id, std::string record);
  void AddHeader(const TermHeader& term);
  // 0 removes the record.
  void AddDrain(const std::string& host, int64_t until_ms);
  // Without a user it removes the record.
  void AddReservation(const ApplicationId& id, std::optional<std::string> user);

  bool empty() const { return applications_.empty() && nodes_.empty() && encoded_.empty(); }
  // Encodes them as they are now, and begins anew.
  StateChanges Take(const ApplicationTable& applications, const NodeTable& nodes);

 private:
  std::set<ApplicationId> applications_;
  std::set<NodeId> nodes_;
  StateChanges encoded_;
};

}  // namespace tusk::yarnlite
