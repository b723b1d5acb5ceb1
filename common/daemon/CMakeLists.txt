tusk_library(common_daemon SRCS daemon.cc reach.cc DEPS common_concurrent common_config common_fault common_net common_base Threads::Threads)
tusk_test(common_daemon_test SRCS daemon_test.cc DEPS common_daemon common_testing LABELS unit)
