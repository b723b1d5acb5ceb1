// The setuid helper's configuration, which only root can have written.
//
// On disk: tusk-container-executor.conf beside the program, with lines of KEY=VALUE
//          (docs/operations/job-accounts.md).
// Fails:   by Refuse.
#pragma once

#include <sys/types.h>

namespace tusk::yarnlite {

// The texts last as long as the process.
struct ExecutorSettings {
  static constexpr int kMaxShared = 64;

  const char* account = nullptr;  // of the daemons
  uid_t first_id = 0;
  uid_t last_id = 0;
  const char* hidden = nullptr;         // a folder that jobs see empty; may be null
  const char* shared[kMaxShared] = {};  // folders below it that they see all the same
  int shared_count = 0;
};

ExecutorSettings ReadExecutorSettings();

// Opens a file or folder for reading, as openat does, provided that only root can change it.
int OpenRootOwned(int folder, const char* path);

// Returns 0 unless `text` is a Unix id.
uid_t ParseUnixId(const char* text);

}  // namespace tusk::yarnlite
