tusk_library(cli_job SRCS job_command.cc jar_command.cc mapred_job.cc mapred_streaming.cc shipped_files.cc
                          python_commands.cc submit.cc progress.cc java_classes.cc java_engine.cc standalone.cc mapred_queue.cc
                          tests_jar.cc hadoop_progress.cc
             DEPS cli_admin cli_command mapreduce_client mapreduce_job_page mapreduce_streaming mapreduce_formats common_archive common_process
                  common_config common_base)
tusk_test(cli_job_test SRCS shipped_files_test.cc DEPS cli_job common_testing LABELS unit)

# mrjob searches the folder above bin/hadoop for a file of this name before it submits anything.
file(WRITE ${PROJECT_BINARY_DIR}/hadoop-streaming.jar
     "This file stands for `mapred streaming` in `hadoop jar`. Tusk reads nothing of it.\n")
