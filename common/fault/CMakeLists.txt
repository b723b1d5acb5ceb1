tusk_library(common_fault SRCS fault_point.cc partition.cc DEPS common_base)
tusk_test(common_fault_test SRCS fault_point_test.cc DEPS common_fault common_testing LABELS unit)
