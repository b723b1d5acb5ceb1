tusk_library(yarnlite_rpc SRCS audit_events.cc call_guard.cc DEPS yarnlite_wire common_server_security)
