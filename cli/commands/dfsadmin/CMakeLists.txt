tusk_library(cli_dfsadmin SRCS daemon_commands.cc dfsadmin_command.cc directory_commands.cc events_command.cc fetch_image.cc
                               namenode_commands.cc recoveries.cc refresh_nodes.cc report.cc
             DEPS cli_admin cli_command cli_dfs cli_web client common_http common_io common_net common_rpc_recovery_admin
                  common_rpc_events common_base)
tusk_test(cli_dfsadmin_test SRCS report_test.cc DEPS cli_dfsadmin common_testing LABELS unit)
