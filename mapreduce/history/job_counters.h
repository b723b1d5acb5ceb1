// The counters on a program's page.
#pragma once

#include "common/http/html.h"
#include "mapreduce/engine/plan/counters.h"

namespace tusk::mapreduce {

// Returns a table for each group. The engine's counters are shown in words and with their units,
// and the program's own under the names that it gave them. Pointing at a row shows the name and the
// exact value that `mapred job -counter` knows.
Html CounterTables(const Counters& counters);

}  // namespace tusk::mapreduce
