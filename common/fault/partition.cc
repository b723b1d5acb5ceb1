#include "common/fault/partition.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>

#include "common/base/log.h"

namespace tusk {
namespace {

std::atomic<bool> is_cut_off{false};

bool IsTcp(int fd) {
  int protocol = 0;
  socklen_t size = sizeof protocol;
  return ::getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) == 0 &&
         protocol == IPPROTO_TCP;
}

}  // namespace

void SetCutOff(bool cut_off) {
  if (is_cut_off.exchange(cut_off) == cut_off) return;
  sock_filter keep_nothing = BPF_STMT(BPF_RET | BPF_K, 0);
  const sock_fprog filter{.len = 1, .filter = &keep_nothing};
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    const int fd = std::atoi(entry.path().filename().c_str());
    if (!IsTcp(fd)) continue;
    ::setsockopt(fd, SOL_SOCKET, cut_off ? SO_ATTACH_FILTER : SO_DETACH_FILTER, &filter,
                 sizeof filter);
  }
  LOG_WARN("tusk chaos: {}", cut_off ? "cut off from the network" : "the network is back");
}

bool IsCutOff() {
  return is_cut_off.load();
}

}  // namespace tusk
