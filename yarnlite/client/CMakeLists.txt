tusk_library(
  yarnlite_client
  SRCS app_master_client.cc ask_table.cc client_address.cc master_credentials.cc node_manager_client.cc queue_admin.cc resource_manager_proxy.cc
       yarn_client.cc
  DEPS yarnlite_wire yarnlite_api common_login common_rpc common_config common_security proto_hadoop_yarn)
tusk_test(yarnlite_client_test SRCS app_master_client_test.cc ask_table_test.cc resource_manager_proxy_test.cc
          DEPS yarnlite_client common_rpc
          common_security common_concurrent common_testing LABELS unit)
tusk_library(yarnlite_node_drain SRCS node_drain.cc DEPS yarnlite_client proto_tusk_resource_manager)
