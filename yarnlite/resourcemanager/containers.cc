// ResourceManager: a container from its grant or adoption until its master has confirmed its end.
#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/fault/planted_bug.h"
#include "yarnlite/resourcemanager/resource_manager.h"

namespace tusk::yarnlite {
namespace {

PLANTED_BUG(kAdoptsWithoutRoom, "planted.rm_adoption_takes_no_room");
PLANTED_BUG(kForgetsEarly, "planted.rm_forgets_early");

int64_t TermOf(const ContainerId& id) {
  return id.id >> 40;
}

std::string MasterDiagnostics(const ApplicationAttemptId& attempt, const ContainerStatus& status,
                              const std::string& logs) {
  if (status.exit_status == exit_status::kNoNodeCanRunIt) return status.diagnostics;
  std::string text = "AM Container for " + attempt.ToString() +
                     " exited with  exitCode: " + std::to_string(status.exit_status) +
                     "\nFailing this attempt.Diagnostics: " + status.diagnostics;
  if (!logs.empty()) text += "\nIts logs: " + logs;
  return text;
}

}  // namespace

const LiveContainer& ResourceManager::AddContainerLocked(const Grant& grant) {
  Attempt* attempt = applications_.FindAttempt(grant.id.attempt);
  Node* node = nodes_.Find(grant.node);
  CHECK(attempt != nullptr && node != nullptr) << grant.id;
  applications_.Find(grant.id.attempt.application)->nodes.insert(grant.node);
  node->containers.insert(grant.id);
  changed_.Add(grant.node);
  due_.grants.Add(grant.id, clock_->Now() + options_.container_expiry);
  return attempt->containers[grant.id] = {.node = grant.node,
                                          .node_http_address = node->http_address(),
                                          .resource = grant.resource,
                                          .priority = grant.priority,
                                          .granted_ms = clock_->WallMillis()};
}

LiveContainer ResourceManager::RemoveContainerLocked(const ContainerId& id) {
  Application* application = applications_.Find(id.attempt.application);
  LiveContainer live =
      std::move(applications_.FindAttempt(id.attempt)->containers.extract(id).mapped());
  const int64_t held_ms = clock_->WallMillis() - live.granted_ms;
  application->memory_millis += live.resource.memory_mb * held_ms;
  application->vcore_millis += live.resource.vcores * held_ms;
  scheduler_->Free(live.node, id);
  nodes_.Find(live.node)->containers.erase(id);
  changed_.Add(live.node);
  due_.grants.Remove(id);
  room_changed_ = true;
  return live;
}

// ---- what nodes report

Attempt* ResourceManager::OwnerOfEarlierLocked(const ContainerId& id) {
  if (TermOf(id) >= term_.number) return nullptr;
  Attempt* attempt = applications_.FindAttempt(id.attempt);
  const bool runs =
      attempt != nullptr && !attempt->ended() && attempt->state != Attempt::State::kFinishing;
  return runs && !attempt->containers.contains(id) && !attempt->ended_earlier.contains(id)
             ? attempt
             : nullptr;
}

// A master may start a container long after its grant. By then we may have ended that container or,
// if an earlier ResourceManager granted it, have given its room to another.
void ResourceManager::ReportedRunningLocked(Node* node, const ContainerStatus& status,
                                            bool may_adopt, NodeCommand* command) {
  const ContainerId& id = status.id;
  ReportedFilesLocked(*node, id.attempt.application, command);
  if (const Attempt* owner = OwnerOfEarlierLocked(id)) {
    const bool released = owner->released_earlier.contains(id);
    if (released || !may_adopt) {
      const std::string why =
          released
              ? "Container released by application"
              : "An earlier ResourceManager granted this container, and its room is no longer held";
      command->kills.push_back({id, exit_status::kAborted, why});
      return AbortLocked(node, id, why);
    }
    const Grant grant{.id = id,
                      .node = node->registration.id,
                      .resource = status.resource,
                      .priority = status.priority,
                      .allocation_request_id = status.allocation_request_id};
    if (!kAdoptsWithoutRoom.Chosen()) scheduler_->Adopt(grant);
    AddContainerLocked(grant);
  }
  if (node->containers.contains(id)) return StartedLocked(id);
  command->kills.push_back({id, exit_status::kKilledByResourceManager,
                            "The ResourceManager no longer counts on this container"});
}

void ResourceManager::ReportedEndLocked(Node* node, const ContainerStatus& status,
                                        NodeCommand* command) {
  ReportedFilesLocked(*node, status.id.attempt.application, command);
  if (Attempt* owner = OwnerOfEarlierLocked(status.id)) {
    TellEndLocked(owner, node, status);
  } else {
    CompletedLocked(status);
  }
  const auto unconfirmed = node->ended.find(status.id);
  if (unconfirmed != node->ended.end()) unconfirmed->second = true;
  if (unconfirmed == node->ended.end() || kForgetsEarly.Chosen())
    command->forget.push_back(status.id);
}

void ResourceManager::ReportedFilesLocked(const Node& node, const ApplicationId& id,
                                          NodeCommand* command) {
  Application* application = applications_.Find(id);
  if (application != nullptr && !application->over()) {
    application->nodes.insert(node.registration.id);
  } else if (std::ranges::count(command->ended_applications, id) == 0) {
    command->ended_applications.push_back(id);
  }
}

void ResourceManager::StartedLocked(const ContainerId& id) {
  Attempt* attempt = applications_.FindAttempt(id.attempt);
  attempt->containers.at(id).phase = LiveContainer::Phase::kRunning;
  due_.grants.Remove(id);
  if (attempt->master == id && attempt->state == Attempt::State::kAllocated) {
    attempt->launch.reset();
    attempt->state = Attempt::State::kLaunched;
    attempt->last_heard = clock_->Now();
    ChangedLocked(applications_.Find(id.attempt.application));
  }
}

// ---- ends

void ResourceManager::AbortLocked(Node* node, const ContainerId& id, const std::string& why) {
  const ContainerStatus status{.id = id, .exit_status = exit_status::kAborted, .diagnostics = why};
  if (Attempt* owner = OwnerOfEarlierLocked(id)) return TellEndLocked(owner, node, status);
  CompletedLocked(status);
}

void ResourceManager::CompletedLocked(const ContainerStatus& status) {
  Attempt* attempt = applications_.FindAttempt(status.id.attempt);
  if (attempt == nullptr || !attempt->containers.contains(status.id)) return;  // counted before
  const LiveContainer live = RemoveContainerLocked(status.id);
  if (attempt->master == status.id) {
    return MasterEndedLocked(applications_.Find(status.id.attempt.application), attempt, status);
  }
  ContainerStatus told = status;
  told.resource = live.resource;
  TellEndLocked(attempt, nodes_.Find(live.node), std::move(told));
}

void ResourceManager::TellEndLocked(Attempt* attempt, Node* node, ContainerStatus status) {
  if (status.exit_status == exit_status::kNoNodeCanRunIt) {
    return AttemptFailedLocked(applications_.Find(attempt->id.application), attempt,
                               status.exit_status, status.diagnostics);
  }
  if (TermOf(status.id) < term_.number) attempt->ended_earlier.insert(status.id);
  attempt->unconfirmed[status.id] = node->registration.id;
  node->ended[status.id] = false;
  changed_.Add(node->registration.id);
  status.state = ContainerState::kComplete;
  attempt->session.news().completed.push_back(std::move(status));
  FeedLocked(attempt);
}

void ResourceManager::ConfirmEndsLocked(Attempt* attempt, const std::vector<ContainerId>& ids) {
  std::map<NodeId, NodeCommand> commands;
  for (const ContainerId& id : ids) {
    const auto entry = attempt->unconfirmed.extract(id);
    if (!entry) continue;
    const NodeId& node = entry.mapped();
    const auto reported = nodes_.Find(node)->ended.extract(id);
    if (reported && reported.mapped()) commands[node].forget.push_back(id);
    changed_.Add(node);
  }
  for (auto& [node, command] : commands) SendLocked(node, std::move(command));
}

void ResourceManager::MasterEndedLocked(Application* application, Attempt* attempt,
                                        const ContainerStatus& status) {
  if (attempt->state == Attempt::State::kFinishing) {
    attempt->state = Attempt::State::kFinished;
    scheduler_->RemoveAttempt(attempt->id);
    changed_.Add(application->id());
    CleanUpLocked(application);
    return;
  }
  AttemptFailedLocked(
      application, attempt, status.exit_status,
      MasterDiagnostics(attempt->id, status,
                        "yarn logs -applicationId " + application->id().ToString()));
}

}  // namespace tusk::yarnlite
