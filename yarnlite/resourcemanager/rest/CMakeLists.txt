tusk_library(yarnlite_resourcemanager_rest SRCS rest_answers.cc rest_changes.cc rest_reports.cc submission_json.cc
             DEPS yarnlite_resourcemanager yarnlite_resourcemanager_rpc yarnlite_resourcemanager_web common_http common_webhdfs)
