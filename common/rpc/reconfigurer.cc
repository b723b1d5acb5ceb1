#include "common/rpc/reconfigurer.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "common/base/log.h"
#include "proto/hadoop/reconfiguration.pb.h"

namespace tusk {
namespace {

std::optional<std::string> ValueAmong(const std::map<std::string, std::string>& values,
                                      const std::string& key) {
  const auto found = values.find(key);
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

Reconfigurer::Reconfigurer(const Configuration& running, Reload reload,
                           std::vector<Setting> settings, const Clock* clock)
    : reload_(std::move(reload)),
      settings_(std::move(settings)),
      clock_(clock),
      in_force_(running.All()) {}

Status Reconfigurer::Start() {
  if (busy_.exchange(true)) {
    return FailedPreconditionError("Another reconfiguration task is running.");
  }
  const auto outcome = std::make_shared<Outcome>();
  outcome->set_starttime(clock_->WallMillis());
  const StatusOr<Configuration> conf = reload_();
  if (conf.ok()) {
    ApplyChanges(*conf, outcome.get());
    outcome->set_endtime(clock_->WallMillis());
    MutexLock lock(mu_);
    last_ = outcome;
  }
  busy_ = false;
  return conf.status();
}

void Reconfigurer::ApplyChanges(const Configuration& conf, Outcome* outcome) {
  const std::map<std::string, std::string> wanted = conf.All();
  std::set<std::string> keys;
  for (const auto& [key, value] : wanted) keys.insert(key);
  for (const auto& [key, value] : in_force_) keys.insert(key);
  for (const std::string& key : keys) {
    const std::optional<std::string> from = ValueAmong(in_force_, key);
    const std::optional<std::string> to = ValueAmong(wanted, key);
    if (from == to) continue;
    const auto setting = std::ranges::find(settings_, key, &Setting::key);
    if (setting == settings_.end()) {
      LOG_WARN("{} has changed, but -reconfig does not apply it", key);
      continue;
    }
    auto* const change = outcome->add_changes();
    change->set_name(key);
    const KeyRef* const declared = FindKey(key);
    change->set_oldvalue(from.value_or(declared == nullptr ? "" : KeyDefaultText(*declared)));
    if (to.has_value()) change->set_newvalue(*to);
    if (const Status applied = setting->apply(conf); !applied.ok()) {
      change->set_errormessage(applied.message());
      continue;
    }
    LOG_INFO("reconfigured key={} value={}", key, to.value_or("<default>"));
    in_force_.erase(key);
    if (to.has_value()) in_force_[key] = *to;
  }
}

void Reconfigurer::PutStatus(Outcome* out) const {
  MutexLock lock(mu_);
  out->set_starttime(0);
  if (last_ != nullptr) *out = *last_;
}

void Reconfigurer::PutKeys(proto::hdfs::ListReconfigurablePropertiesResponseProto* out) const {
  for (const Setting& setting : settings_) out->add_name(std::string(setting.key));
}

}  // namespace tusk
