tusk_library(cli_pages SRCS pages_command.cc DEPS cli_command cli_web common_http common_pages)
