# One static library per folder, one GoogleTest binary per folder.

# How many times slower the programs are than those that ship, at most: limits of time of the tests on
# real processes grow with it (tests/lib/cluster.sh, common/testing/eventually.h). Without
# optimisation and on two cores, ThreadSanitizer costs that much.
if(TUSK_SANITIZE)
  set(TUSK_SLOWDOWN 10)
else()
  set(TUSK_SLOWDOWN 1)
endif()

# tusk_folders(a b ...): enters the named sub-folders.
function(tusk_folders)
  foreach(folder ${ARGN})
    add_subdirectory(${folder})
  endforeach()
endfunction()

# tusk_optimize(target [set]): gives it the level that TuskUnity.cmake names for it, and the precompiled
# headers for that level, unless `set` names others.
function(tusk_optimize target)
  get_property(level GLOBAL PROPERTY tusk_level_of_${target})
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${level}>)
  if(ARGN)
    tusk_precompiled(${target} ${ARGN})
  elseif(level STREQUAL -Og)
    tusk_precompiled(${target} cold)
    # Temporaries that share stack slots need clean-up code, which takes a twentieth of the time to compile.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fstack-reuse=none>)
  elseif(level STREQUAL -O1)
    tusk_precompiled(${target} warm)
  else()
    tusk_precompiled(${target} standard)
  endif()
endfunction()

# tusk_library(name SRCS ... DEPS ... [HEADERS set]): a static library, or its share of a merged one
# (TuskUnity.cmake). HEADERS names its precompiled headers (TuskPrecompiled.cmake).
function(tusk_library name)
  cmake_parse_arguments(ARG "" "HEADERS" "SRCS;DEPS" ${ARGN})
  tusk_unit_of(${name} unit)
  if(NOT TARGET ${unit})
    add_library(${unit} STATIC)
    target_include_directories(${unit} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
    tusk_optimize(${unit} ${ARG_HEADERS})
  endif()
  if(NOT unit STREQUAL name)
    add_library(${name} ALIAS ${unit})
  endif()
  target_sources(${unit} PRIVATE ${ARG_SRCS})
  foreach(dependency ${ARG_DEPS})
    get_property(other GLOBAL PROPERTY tusk_unit_of_${dependency})
    if(NOT other STREQUAL unit)
      target_link_libraries(${unit} PUBLIC ${dependency})
    endif()
  endforeach()
endfunction()

function(tusk_program name)
  cmake_parse_arguments(ARG "" "HEADERS" "SRCS;DEPS" ${ARGN})
  add_executable(${name} ${ARG_SRCS})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS})
  tusk_unit(${name} COLD)
  tusk_optimize(${name} ${ARG_HEADERS})
  tusk_integration_needs(${name})
endfunction()

# tusk_integration_needs(a b ...): the target `integration_tests` makes them too. It is what
# `ctest -LE unit` runs, and no more: programs, examples, the tests' own.
function(tusk_integration_needs)
  if(NOT TARGET integration_tests)
    add_custom_target(integration_tests)
  endif()
  add_dependencies(integration_tests ${ARGN})
endfunction()

# What is tested is built as it ships; the tests' own code is compiled once and run once.
function(tusk_test_code target)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-Og>)
  target_link_libraries(${target} PRIVATE GTest::gmock)
  tusk_precompiled(${target} tests)
endfunction()

# LABELS: unit (no process, no sleep), integration (real processes), compat (stock clients).
# AREAS: only where they are not those of its folder (TuskTestGroups.cmake).
function(tusk_test name)
  if(NOT TUSK_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "" "TIMEOUT" "SRCS;DEPS;LABELS;AREAS" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 60)
  endif()
  tusk_unit_of(${name} name)
  if(TARGET ${name})
    target_sources(${name} PRIVATE ${ARG_SRCS})
    target_link_libraries(${name} PRIVATE ${ARG_DEPS})
    return()
  endif()
  add_executable(${name} ${ARG_SRCS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests TUSK_IS_TEST ON)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} GTest::gmock_main)
  tusk_test_code(${name})
  if(TUSK_SANITIZE)
    target_compile_definitions(${name} PRIVATE TUSK_SANITIZED=1)
  endif()
  if(ARG_LABELS STREQUAL unit)
    if(NOT TARGET unit_tests)
      add_custom_target(unit_tests)  # what `ctest -L unit` needs, and no more
    endif()
    add_dependencies(unit_tests ${name})
  else()
    tusk_integration_needs(${name})
  endif()
  tusk_groups_of(${name} groups ${ARG_AREAS})
  foreach(group ${groups})
    add_dependencies(tests_of_${group} ${name})
  endforeach()
  tusk_label(label ${ARG_LABELS} ${groups})
  math(EXPR timeout "${ARG_TIMEOUT} * ${TUSK_SLOWDOWN}")
  gtest_discover_tests(
    ${name} DISCOVERY_MODE PRE_TEST PROPERTIES LABELS ${label} TIMEOUT ${timeout}
                                               COST ${ARG_TIMEOUT} ENVIRONMENT "TUSK_SLOWDOWN=${TUSK_SLOWDOWN}")
endfunction()

# tusk_proto(name PROTOS a.proto b.proto DEPS other_proto): messages only, lite runtime.
function(tusk_proto name)
  cmake_parse_arguments(ARG "" "" "PROTOS;DEPS" ${ARGN})
  set(generated)
  foreach(proto ${ARG_PROTOS})
    file(RELATIVE_PATH relative ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${proto})
    string(REGEX REPLACE "\\.proto$" "" stem ${relative})
    set(out ${PROJECT_BINARY_DIR}/${stem}.pb)
    add_custom_command(
      OUTPUT ${out}.cc ${out}.h
      COMMAND protobuf::protoc --cpp_out=lite:${PROJECT_BINARY_DIR} -I${PROJECT_SOURCE_DIR}
              ${PROJECT_SOURCE_DIR}/${relative}
      DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${proto}
      COMMENT "protoc ${relative}"
      VERBATIM)
    list(APPEND generated ${out}.cc ${out}.h)
  endforeach()
  # A custom command serves only the targets of its own folder, and the unit may be another folder's.
  add_custom_target(${name}_sources DEPENDS ${generated})
  tusk_library(${name} SRCS ${generated} DEPS protobuf::libprotobuf-lite ${ARG_DEPS} HEADERS none)
  tusk_unit_of(${name} unit)
  add_dependencies(${unit} ${name}_sources)
  target_include_directories(${unit} SYSTEM PUBLIC ${PROJECT_BINARY_DIR})
  # This code catches nothing, and the clean-up for exceptions takes a quarter of the time to compile it.
  target_compile_options(${unit} PRIVATE -w -fno-exceptions)
endfunction()

# tusk_isolate_planted_bugs(library): compiles its few sources with planted bugs as a unit of their own, so
# that the simulators need a second copy of only these (tests/CMakeLists.txt). That pays for a large library.
function(tusk_isolate_planted_bugs library)
  get_target_property(sources ${library} SOURCES)
  set_target_properties(${library} PROPERTIES UNITY_BUILD_MODE GROUP)
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP main)
  foreach(source ${sources})
    file(STRINGS ${source} bugs REGEX "^PLANTED_BUG")
    if(bugs)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP planted)
      set_property(TARGET ${library} APPEND PROPERTY TUSK_PLANTED_SOURCES ${source})
    endif()
  endforeach()
endfunction()
