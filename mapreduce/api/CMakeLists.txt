tusk_library(mapreduce_api SRCS cache_files.cc job.cc job_chain.cc job_lineage.cc job_options.cc kept_values.cc
                                named_outputs.cc phase_names.cc shuffle_groups.cc task_crash.cc total_order.cc
                                user_exception.cc
             DEPS mapreduce_plan client common_base xxhash)
tusk_test(mapreduce_api_test SRCS writable_test.cc phases_test.cc task_crash_test.cc
          DEPS mapreduce_api common_testing LABELS unit)
