tusk_shell_tests(delta integration)
tusk_python_suites(delta integration PATHS cores stages workers ONCE change_feed damaged_logs writers)
