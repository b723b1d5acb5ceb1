tusk_python_suites(streams integration PATHS cores workers)
tusk_shell_tests(streams integration)
