if(NOT TUSK_TESTS)
  return()
endif()

# tusk_shell_test(name script LABELS l TIMEOUT s): a script that drives the real programs.
function(tusk_shell_test name script)
  cmake_parse_arguments(ARG "" "TIMEOUT" "LABELS" ${ARGN})
  add_test(NAME ${name} COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/${script})
  math(EXPR timeout "${ARG_TIMEOUT} * ${TUSK_SLOWDOWN}")
  if(DEFINED ENV{TUSK_DEEP} AND NOT TUSK_SANITIZE)
    math(EXPR timeout "${timeout} * 15")
  endif()
  # With `ctest -j` tests run side by side, but one that judges figures has the machine for itself.
  file(STRINGS ${script} judges REGEX compares_figures)
  if(judges)
    set_tests_properties(${name} PROPERTIES RUN_SERIAL ON)
  endif()
  set_tests_properties(
    ${name} PROPERTIES LABELS "${ARG_LABELS}" TIMEOUT ${timeout} SKIP_RETURN_CODE 77
                       ENVIRONMENT "TUSK_BIN=${PROJECT_BINARY_DIR}/bin;TUSK_SLOWDOWN=${TUSK_SLOWDOWN}")
endfunction()

# The libraries with planted bugs (common/fault/planted_bug.h) are compiled once more with these bugs in
# them, as planted_NAME. A program that links such objects takes nothing from the library that ships.
foreach(library datanode_link namenode_blocks namenode_edits namenode_ha namenode_journal namenode_namesystem)
  get_target_property(sources ${library} SOURCES)
  get_target_property(folder ${library} SOURCE_DIR)
  list(TRANSFORM sources PREPEND ${folder}/)
  add_library(planted_${library} OBJECT ${sources})
  target_link_libraries(planted_${library} PRIVATE ${library})
  target_compile_definitions(planted_${library} PRIVATE TUSK_PLANTED_BUGS)
  tusk_precompiled(planted_${library} standard)
  tusk_cold(planted_${library})
  list(APPEND planted_libraries planted_${library})
endforeach()

tusk_folders(engine sim durability integration compat shell fuzz)
