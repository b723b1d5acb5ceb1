tusk_library(cli_token SRCS token_command.cc DEPS cli_command client common_io common_server_security)
