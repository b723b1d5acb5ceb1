tusk_library(common_webhdfs SRCS answers.cc remote_exception.cc
             DEPS common_http common_json common_protocol common_rpc)
# What only the daemons need.
tusk_library(common_webhdfs_request SRCS request.cc service.cc
             DEPS common_webhdfs common_browser_guard common_config common_linear_pattern)
tusk_test(common_webhdfs_test SRCS service_test.cc DEPS common_webhdfs_request common_testing LABELS unit)
