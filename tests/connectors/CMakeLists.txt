tusk_python_suites(connectors compat PATHS cores workers)
tusk_shell_tests(connectors compat)
