#include "common/fault/partition.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <atomic>
#include <cerrno>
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
  std::error_code error;  // the last one
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    const int fd = std::atoi(entry.path().filename().c_str());
    if (!IsTcp(fd)) continue;
    const int option = cut_off ? SO_ATTACH_FILTER : SO_DETACH_FILTER;
    if (::setsockopt(fd, SOL_SOCKET, option, &filter, sizeof filter) == 0) continue;
    // Another thread may have closed the socket, and one that was made during the cut has no filter.
    if (errno != EBADF && errno != ENOTSOCK && errno != ENOENT)
      error.assign(errno, std::generic_category());
  }
  if (error) {
    LOG_ERROR("tusk chaos: the filters of this daemon's sockets cannot be changed ({}): {}",
              error.message(),
              cut_off ? "it is cut off only in part; use `tusk chaos pause`" : "start it again");
    return;
  }
  LOG_WARN("tusk chaos: {}", cut_off ? "cut off from the network" : "the network is back");
}

bool IsCutOff() {
  return is_cut_off.load();
}

}  // namespace tusk
