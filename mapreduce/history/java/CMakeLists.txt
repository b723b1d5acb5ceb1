tusk_library(mapreduce_java_history SRCS history_client_service.cc history_file.cc java_report.cc
             DEPS mapreduce_avro_values mapreduce_job_codec mapreduce_plan client common_server_security proto_hadoop_job_history)
tusk_test(mapreduce_java_history_test SRCS history_file_test.cc DEPS mapreduce_java_history common_testing LABELS unit)
