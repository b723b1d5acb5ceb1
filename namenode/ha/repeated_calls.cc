#include "namenode/ha/repeated_calls.h"

#include <algorithm>
#include <utility>

#include "namenode/namesystem/retry_cache.h"

namespace tusk::namenode {

bool RepeatedCalls::IsSuperseded(const CallCopy& copy) {
  const bool is_repetition = copy.retry_count > 0;
  if (!is_repetition && !any_) return false;
  std::string key = RetryCache::Key(copy.client_id, copy.call_id);
  if (key.empty()) return false;
  key += copy.user;
  MutexLock lock(mu_);
  if (const auto known = retry_counts_.find(key); known != retry_counts_.end()) {
    known->second = std::max(known->second, copy.retry_count);
    return known->second > copy.retry_count;
  }
  if (!is_repetition) return false;
  if (oldest_first_.size() == kMostCalls) {
    retry_counts_.erase(oldest_first_.front());
    oldest_first_.pop_front();
  }
  retry_counts_.emplace(key, copy.retry_count);
  oldest_first_.push_back(std::move(key));
  any_ = true;
  return false;
}

}  // namespace tusk::namenode
