tusk_library(mapreduce_job_history SRCS job_history.cc
             DEPS mapreduce_job_codec mapreduce_job_page client common_concurrent common_base common_pages)
tusk_program(tusk-historyserver SRCS history_server_main.cc
             DEPS mapreduce_job_history mapreduce_job_page common_config common_daemon common_http common_net
                  common_pages common_httpauth mapreduce_java_history)
tusk_test(mapreduce_job_history_test SRCS job_history_test.cc
          DEPS mapreduce_job_history mapreduce_job_page common_config common_testing LABELS unit)
