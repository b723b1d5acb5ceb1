#include "mapreduce/server/runner_pool.h"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <utility>

#include "common/base/log.h"
#include "common/concurrent/start_thread.h"

namespace tusk::mapreduce {
namespace {

constexpr int kFailuresPerNode = 3;
constexpr int kRunnerPriority = 1;
constexpr const char* kOpenFirst =
    ". (Program::Open or Session::Open must be the first statement of main.)";
constexpr Duration kPollAgain = std::chrono::milliseconds(500);
constexpr Duration kIdle = std::chrono::seconds(20);         // then a runner is given back
constexpr Duration kLongestLook = std::chrono::seconds(10);  // between two looks at the nodes

// Ended by somebody's decision or for want of its driver, not by what the runner did.
bool TakenAway(int exit_status) {
  using namespace yarnlite::exit_status;
  return exit_status == kAborted || exit_status == kDisksFailed || exit_status == kPreempted ||
         exit_status == kDriverLostExitCode || exit_status == kKilledByAppMaster ||
         exit_status == kKilledByResourceManager || exit_status == kKilledAfterAppCompletion;
}

// In one line: what a runner's container died of, and where to read on.
std::string HowItEnded(const yarnlite::ContainerStatus& status) {
  constexpr std::string_view kStderr = " bytes of stderr :\n";
  const std::string& told = status.diagnostics;
  const int code = status.exit_status;
  std::string text = "it ended with exit code " + std::to_string(code);
  if (code < 0 && !told.empty()) {  // YARN's decision, and its words
    text = told.substr(0, told.find('\n'));
  } else if (code > 128 && code < 128 + NSIG) {
    text = "it was killed by signal " + std::to_string(code - 128) + " (" +
           ::strsignal(code - 128) + ")";
  }
  if (const size_t at = told.find(kStderr); code >= 0 && at != std::string::npos) {
    std::string tail = told.substr(at + kStderr.size());
    tail.erase(tail.find_last_not_of('\n') + 1);
    text += "; the last line of its stderr: " + tail.substr(tail.rfind('\n') + 1);
  }
  if (code == yarnlite::exit_status::kInvalid) return text;  // It never ran, so it has no log.
  return text + "; see yarn logs -containerId " + status.id.ToString();
}

}  // namespace

RunnerPool::RunnerPool(RunnerPoolOptions options, Driver* driver, yarnlite::AppMasterClient* master,
                       yarnlite::NodeManagerClient* nodes, yarnlite::YarnClient* yarn,
                       std::function<void(const std::string&)> over)
    : options_(std::move(options)),
      driver_(driver),
      master_(master),
      node_managers_(nodes),
      yarn_(yarn),
      over_(std::move(over)) {}

RunnerPool::~RunnerPool() {
  Stop();
}

bool RunnerPool::AddNodeLocked(const yarnlite::NodeReport& report) {
  const yarnlite::Resource size = WantedRunner(options_.size, report.capability);
  if (size.memory_mb > report.capability.memory_mb || size.vcores > report.capability.vcores) {
    return false;
  }
  Node& node = nodes_[report.id.host];
  node.rack = report.rack.empty() ? "/default-rack" : report.rack;
  node.runner = size;
  node.usable = true;
  return true;
}

Status RunnerPool::Start() {
  ASSIGN_OR_RETURN(const auto reports, yarn_->Nodes({yarnlite::NodeState::kRunning}));
  if (reports.empty()) return FailedPreconditionError("no NodeManager is running");
  {
    MutexLock lock(mu_);
    for (const auto& report : reports) AddNodeLocked(report);
    if (nodes_.empty()) {
      const yarnlite::Resource size = WantedRunner(options_.size, reports.front().capability);
      return FailedPreconditionError("no node is large enough for a runner of " +
                                     std::to_string(size.memory_mb) + " MB and " +
                                     std::to_string(size.vcores) +
                                     " vcores: lower tusk.runner.memory-mb or tusk.runner.vcores");
    }
    int slots = 0;
    for (const auto& [host, node] : nodes_) slots += node.runner.vcores;
    driver_->ExpectSlots(
        options_.count < 0 ? slots : options_.count * nodes_.begin()->second.runner.vcores);
    AskForMissingLocked();
  }
  driver_->SetWorkListener([this] { WorkComes(); });
  ASSIGN_OR_RETURN(poller_, TryStartThread("runner-pool", [this] { Poll(); }));
  return Status::Ok();
}

void RunnerPool::Stop() {
  {
    MutexLock lock(mu_);
    if (stopping_) return;
    stopping_ = true;
  }
  if (poller_.joinable()) {
    master_->Interrupt();
    poller_.join();
  }
  starter_.Stop();
}

yarnlite::ContainerNeed RunnerPool::NeedOf(int64_t id, const Ask& ask,
                                           const std::string& rack) const {
  yarnlite::ContainerNeed need;
  need.priority = kRunnerPriority;
  need.resource = ask.size;
  need.hosts = {ask.host};
  need.racks = {rack};
  need.relax_locality = false;
  need.allocation_request_id = id;
  return need;
}

void RunnerPool::AskLocked(const std::string& host, const yarnlite::Resource& size) {
  Node& node = nodes_.at(host);
  ++node.wanted;
  node.given += size;
  const int64_t id = ++last_ask_;
  const Ask& ask = asks_[id] = {host, size, Clock::Real()->Now()};
  master_->AddNeed(NeedOf(id, ask, node.rack));
}

bool RunnerPool::TakeBackLocked(int64_t id) {
  const Ask& ask = asks_.at(id);
  Node& node = nodes_.at(ask.host);
  if (master_->RemoveNeed(NeedOf(id, ask, node.rack)) == 0) return false;
  --node.wanted;
  node.given -= ask.size;
  asks_.erase(id);
  return true;
}

// Spreads what is missing over the nodes, those with the fewest runners first.
void RunnerPool::AskForMissingLocked() {
  int there = 0;
  int healthy = 0;
  std::vector<std::pair<int, std::string>> usable;
  for (const auto& [host, node] : nodes_) {
    there += node.wanted + node.running;
    if (!node.usable || node.failures >= kFailuresPerNode) continue;
    ++healthy;
    if (!node.resting) usable.emplace_back(node.wanted + node.running, host);
  }
  driver_->ExpectRunners(options_.count < 0 ? healthy : options_.count);
  if (options_.count < 0) {
    for (const auto& [count, host] : usable) {
      if (count == 0) AskLocked(host, nodes_.at(host).runner);
    }
    return;
  }
  while (there < options_.count && !usable.empty()) {
    const auto least = std::ranges::min_element(usable);
    AskLocked(least->second, nodes_.at(least->second).runner);
    ++least->first;
    ++there;
  }
}

// A runner got less than it should have: another one may have the rest, once there is room.
void RunnerPool::AskForTheRestLocked(const std::string& host) {
  const Node& node = nodes_.at(host);
  if (options_.count >= 0 || !node.usable || node.resting || node.running == 0 || node.wanted > 0 ||
      node.failures >= kFailuresPerNode) {
    return;
  }
  const yarnlite::Resource rest = node.runner - node.given;
  if (rest.vcores >= 1 && rest.memory_mb >= node.runner.memory_mb / 4) AskLocked(host, rest);
}

void RunnerPool::LookForRoom() {
  const TimePoint now = Clock::Real()->Now();
  {
    MutexLock lock(mu_);
    bool waits = false;
    for (const auto& [id, ask] : asks_) {
      waits = waits || (nodes_.at(ask.host).running == 0 && now - ask.since >= look_every_);
    }
    if (stopping_ || !waits || now < next_look_) return;
    next_look_ = now + look_every_;
    look_every_ = std::min(2 * look_every_, kLongestLook);
  }
  const auto reports = yarn_->Nodes({yarnlite::NodeState::kRunning});
  if (!reports.ok()) return;
  MutexLock lock(mu_);
  if (stopping_) return;
  for (const auto& report : *reports) {
    yarnlite::Resource free = report.capability - report.used;
    std::vector<std::pair<int64_t, Ask>> waiting;
    for (const auto& [id, ask] : asks_) {
      if (ask.host == report.id.host) waiting.emplace_back(id, ask);
    }
    for (const auto& [id, ask] : waiting) {
      if (nodes_.at(ask.host).running > 0) break;
      const auto size =
          SmallerRunner(options_.size, report.capability, ask.size, free, now - ask.since);
      if (!size.has_value() || !TakeBackLocked(id)) continue;
      LOG_INFO("a runner takes less host={} wanted={} takes={}", ask.host, ask.size.ToString(),
               size->ToString());
      AskLocked(ask.host, *size);
      free -= *size;
    }
  }
}

void RunnerPool::GiveBackIdle() {
  const std::vector<std::string> idle = driver_->LetIdleRunnersGo(kIdle);
  if (!idle.empty()) {
    MutexLock lock(mu_);
    for (const std::string& id : idle) {
      const auto it = containers_.find(id);
      if (it == containers_.end()) continue;
      it->second.given_back = true;
      if (const auto node = nodes_.find(it->second.host); node != nodes_.end()) {
        node->second.resting = true;
      }
    }
  }
  // A map output was lost, say: there is work again without a new job.
  if (driver_->has_waiting_tasks()) WorkComes();
}

void RunnerPool::WorkComes() {
  MutexLock lock(mu_);
  bool rested = false;
  for (auto& [host, node] : nodes_) rested |= std::exchange(node.resting, false);
  if (rested && !stopping_) AskForMissingLocked();
}

void RunnerPool::Poll() {
  for (;;) {
    {
      MutexLock lock(mu_);
      if (stopping_) return;
    }
    const auto news = master_->Poll();
    if (news.ok()) {
      if (news->command != yarnlite::AmCommand::kNone) {
        return over_("the ResourceManager has given this driver up");
      }
      Take(*news);
      LookForRoom();
      GiveBackIdle();
      continue;
    }
    if (news.status().code() == Code::kCancelled) return;
    if (news.status().code() == Code::kNotFound) {
      return over_("the ResourceManager does not know this driver any more: " +
                   news.status().message());
    }
    LOG_WARN("the ResourceManager does not answer: {}", news.status());
    std::this_thread::sleep_for(kPollAgain);
  }
}

void RunnerPool::Take(const yarnlite::AllocateNews& news) {
  for (const auto& granted : news.granted) Granted(granted);
  for (const auto& status : news.completed) Completed(status);
  for (const auto& report : news.updated_nodes) NodeChanged(report);
}

void RunnerPool::Granted(const yarnlite::GrantedContainer& granted) {
  const std::string id = granted.container.id.ToString();
  std::string host;
  std::string rack;
  yarnlite::Resource size;
  {
    MutexLock lock(mu_);
    const auto ask = asks_.find(granted.container.allocation_request_id);
    if (!stopping_ && ask != asks_.end()) {
      host = ask->second.host;
      size = ask->second.size;
      asks_.erase(ask);
      Node& node = nodes_.at(host);
      --node.wanted;
      ++node.running;
      rack = node.rack;
      containers_[id] = {host, size};
      look_every_ = std::chrono::seconds(1);
      AskForTheRestLocked(host);
    }
  }
  if (host.empty()) return master_->Release(granted.container.id);
  driver_->ExpectRunner(
      id, host, "http://" + granted.container.node_http_address + "/node/containerlogs/" + id);
  starter_.Post([this, granted, size, rack] { Launch(granted, size, rack); });
}

void RunnerPool::Launch(const yarnlite::GrantedContainer& granted, const yarnlite::Resource& size,
                        const std::string& rack) {
  ProgramLaunch launch = options_.launch;
  launch.role = kRunnerRole;
  launch.environment[kSlotsVariable] = std::to_string(size.vcores);
  launch.environment[kMemoryVariable] = std::to_string(size.memory_mb);
  launch.environment[kRackVariable] = rack;
  const auto started = node_managers_->StartContainer(granted.container, granted.nm_token,
                                                      MakeLaunchContext(launch));
  if (started.ok()) return;
  LOG_WARN("cannot start a runner container={} node={}: {}", granted.container.id.ToString(),
           granted.container.node.ToString(), started.status());
  master_->Release(granted.container.id);
  yarnlite::ContainerStatus ended;
  ended.id = granted.container.id;
  ended.exit_status = yarnlite::exit_status::kInvalid;
  ended.diagnostics = "it could not be started: " + started.status().message();
  Completed(ended);
}

void RunnerPool::Completed(const yarnlite::ContainerStatus& status) {
  const std::string id = status.id.ToString();
  bool taken = TakenAway(status.exit_status);
  std::string host;
  bool hopeless = false;
  {
    MutexLock lock(mu_);
    const auto it = containers_.find(id);
    if (it == containers_.end()) return;
    host = it->second.host;
    taken |= it->second.given_back;
    if (const auto node = nodes_.find(host); node != nodes_.end()) {
      --node->second.running;
      node->second.given -= it->second.size;
      if (!taken) ++node->second.failures;
    }
    containers_.erase(it);
    if (!taken) ++failures_;
    if (stopping_) return;
    AskForMissingLocked();
    if (nodes_.contains(host)) AskForTheRestLocked(host);
    hopeless = std::ranges::all_of(
        nodes_, [](const auto& node) { return node.second.failures >= kFailuresPerNode; });
    for (const auto& [other, node] : nodes_) hopeless &= node.running + node.wanted == 0;
  }
  const std::string why = HowItEnded(status);
  LOG_WARN("runner's container ended id={} host={} status={}: {}", id, host, status.exit_status,
           status.diagnostics);
  driver_->LoseContainer(id, why, !taken);
  if (hopeless) {
    driver_->Kill("no runner stays up on any node; of the last one, on " + host + ": " + why +
                  (status.exit_status == 0 ? kOpenFirst : ""));
  }
}

void RunnerPool::NodeChanged(const yarnlite::NodeReport& report) {
  const std::string& host = report.id.host;
  bool lost = false;
  {
    MutexLock lock(mu_);
    if (stopping_) return;
    if (report.state == yarnlite::NodeState::kRunning) {
      if (AddNodeLocked(report)) AskForMissingLocked();
      return;
    }
    const auto it = nodes_.find(host);
    if (it == nodes_.end()) return;
    std::vector<int64_t> asks;
    for (const auto& [id, ask] : asks_) {
      if (ask.host == host) asks.push_back(id);
    }
    for (const int64_t id : asks) TakeBackLocked(id);
    // An unhealthy node (a disk is nearly full, say) gets no containers, but hands out its files.
    lost = report.state != yarnlite::NodeState::kUnhealthy;
    if (lost) {
      std::erase_if(asks_, [&](const auto& ask) { return ask.second.host == host; });
      nodes_.erase(it);
    } else {
      it->second.usable = false;
    }
    AskForMissingLocked();
  }
  if (lost) driver_->LoseHost(host);
}

}  // namespace tusk::mapreduce
