tusk_library(cli_yarn SRCS attempt_commands.cc container_logs.cc logs_command.cc queue_text.cc report_text.cc
                           rmadmin_command.cc top_command.cc yarn_command.cc yarn_connection.cc
             DEPS cli_command cli_haadmin cli_web yarnlite_client yarnlite_api common_config common_http common_io
                  common_net common_regex)
tusk_test(cli_yarn_test SRCS report_text_test.cc DEPS cli_yarn common_testing LABELS unit)
