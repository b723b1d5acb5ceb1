tusk_library(common_hosts SRCS host_list.cc hosts_file.cc DEPS common_base common_io common_net common_protocol)
tusk_test(common_hosts_test SRCS host_list_test.cc hosts_file_test.cc DEPS common_hosts common_testing LABELS unit)
