tusk_library(common_concurrent SRCS start_thread.cc stream_pool.cc thread_pool.cc timer.cc DEPS common_base)
tusk_test(common_concurrent_test SRCS concurrent_test.cc stream_pool_test.cc DEPS common_concurrent common_testing LABELS unit)
