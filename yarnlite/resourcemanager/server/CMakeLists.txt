tusk_library(
  yarnlite_resourcemanager_server
  SRCS active_gate.cc log_storage.cc own_addresses.cc resource_manager_server.cc role_bean.cc
  DEPS yarnlite_resourcemanager yarnlite_resourcemanager_link yarnlite_resourcemanager_rpc
       yarnlite_resourcemanager_web yarnlite_resourcemanager_rest yarnlite_scheduler common_config common_daemon common_grpc common_http
       common_fault common_net common_process common_rpc common_server_security journal_server)
tusk_program(tusk-resourcemanager SRCS resource_manager_main.cc DEPS yarnlite_resourcemanager_server common_daemon)
