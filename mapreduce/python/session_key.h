// The key that admits a session's processes to each other's ports (ports/connection.h).
#pragma once

#include "mapreduce/python/message.h"

namespace tusk::mapreduce::python {

// The driver and each runner derive it from the application's secret, so it is never sent. A
// session without a cluster has a random one.
StatusOr<Fields> AnswerSessionKey();

}  // namespace tusk::mapreduce::python
