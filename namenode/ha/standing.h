// How a NameNode stands, as it tells the others of its nameservice and the operator's commands.
#pragma once

#include <cstdint>
#include <string>

#include "common/protocol/ids.h"

namespace tusk::namenode {

struct Standing {
  std::string cluster_id;
  bool leads = false;
  uint64_t epoch = 0;         // of its last turn; 0: it has had none
  TxId durable;               // the last edit that it has applied and knows to be safe in the log
  TxId imaged;                // the last edit that its image holds
  int live_datanodes = 0;     // without the stale ones
  int32_t feature_level = 0;  // the highest that its program reads
  bool manual_safe_mode = false;
  bool unready = false;  // HaRole::CheckReady fails
};

}  // namespace tusk::namenode
