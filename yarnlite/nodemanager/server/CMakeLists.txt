tusk_library(
  yarnlite_nodemanager_server
  SRCS dfs_resource_source.cc job_isolation.cc node_manager_server.cc
  DEPS yarnlite_nodemanager yarnlite_nodemanager_link yarnlite_nodemanager_rpc
       yarnlite_nodemanager_web yarnlite_rpc client common_config common_daemon common_grpc common_http common_net
       common_process common_rpc common_server_security)
tusk_program(tusk-nodemanager SRCS node_manager_main.cc DEPS yarnlite_nodemanager_server common_daemon)
add_dependencies(tusk-nodemanager tusk-container-launcher)
