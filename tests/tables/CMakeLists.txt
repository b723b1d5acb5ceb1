# Each test_NAME.py here is the test tables.NAME.
file(GLOB suites CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py docstrings.py)
foreach(suite ${suites})
  string(REGEX REPLACE "^test_|[.]py$" "" name ${suite})
  tusk_shell_test(tables.${name} run_suite.sh ARGS ${suite} LABELS integration TIMEOUT 600)
endforeach()
