tusk_bench(bench_namespace_memory SRCS namespace_memory.cc DEPS namenode_namesystem)
tusk_bench(bench_make_namespace SRCS make_namespace.cc DEPS namenode_namesystem)
tusk_bench(bench_rpc_load SRCS rpc_load.cc DEPS common_login proto_hadoop_client_namenode)
tusk_bench(bench_empty_server SRCS empty_server.cc
           DEPS common_rpc common_concurrent common_security proto_hadoop_client_namenode)
