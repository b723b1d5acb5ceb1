tusk_library(datanode_link SRCS command_runner.cc epoch_gate.cc event_log.cc inter_datanode.cc namenode_link.cc
             DEPS datanode_recovery datanode_storage common_grpc common_grpc_datanode_link proto_tusk_inter_datanode)
tusk_test(datanode_link_test SRCS command_runner_test.cc epoch_gate_test.cc event_log_test.cc namenode_link_test.cc DEPS datanode_link common_grpc common_testing
          LABELS unit)
