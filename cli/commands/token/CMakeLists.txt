tusk_library(cli_token SRCS join.cc token_command.cc DEPS cli_command client common_http common_io common_server_security)
