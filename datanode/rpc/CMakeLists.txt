tusk_library(datanode_rpc SRCS client_datanode_service.cc
             DEPS datanode_storage common_rpc common_rpc_reconfigurer common_server_security proto_hadoop_client_datanode)
