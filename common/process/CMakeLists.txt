tusk_library(common_process SRCS child_process.cc exit_status.cc proc_file.cc search_path.cc DEPS common_base Threads::Threads)
tusk_test(common_process_test SRCS child_process_test.cc proc_file_test.cc DEPS common_process common_testing LABELS unit)
