# Headers of the standard library and of others, parsed once instead of in every file.
#
# tusk_precompiled(TARGET SET): SET names one of the lists below; `none`: no list.
# Our own headers do not stand there: a change of one would compile everything again.
# Only with g++: clang's builds are for sanitizers and analysis, whose options differ by target.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  function(tusk_precompiled target set)
  endfunction()
  return()
endif()

# What comes from a precompiled header is judged as our own code. g++ then sees impossible lengths in
# std::string (GCC bug 105329).
set(precompiled_options -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds)

# In C++23, each file that includes <chrono> instantiates all of std::format, which adds up to a twentieth of the build.
# These declarations make it use the copy in libstdc++, as C++20 does. That copy does not know C++23's "{:?}".
# The names are private to libstdc++, so a later release may have others.
set(prebuilt_format ${PROJECT_BINARY_DIR}/precompiled/prebuilt_format.h)
file(CONFIGURE OUTPUT ${prebuilt_format} CONTENT [[
#include <format>
#if _GLIBCXX_RELEASE == 16
namespace std::__format {
extern template _Sink_iter<char> __do_vformat_to(_Sink_iter<char>, string_view, format_context&);
extern template _Sink_iter<wchar_t> __do_vformat_to(_Sink_iter<wchar_t>, wstring_view, wformat_context&);
}
#endif
]])

set(standard_headers
    <algorithm> <array> <atomic> <charconv> <chrono> <cmath> <condition_variable> <deque> <filesystem> <fstream>
    <functional> <future> <list> <map> <memory> <mutex> <numeric> <optional> <queue> <ranges> <set> <shared_mutex>
    <span> <sstream> <string> <string_view> <thread> <unordered_map> <unordered_set> <utility> <variant> <vector>
    <fmt/core.h> ${prebuilt_format}
    # What protoc writes includes all of these.
    <google/protobuf/extension_set.h> <google/protobuf/generated_enum_util.h>
    <google/protobuf/generated_message_util.h> <google/protobuf/io/zero_copy_stream_impl_lite.h>
    <google/protobuf/repeated_field.h> <google/protobuf/wire_format_lite.h>)

# Options and definitions must be those of the targets, or the compiler refuses the result.
function(tusk_precompiled_set set)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/precompiled/${set}.cc CONTENT "// Its precompiled header is what counts.\n")
  add_library(precompiled_${set} OBJECT ${PROJECT_BINARY_DIR}/precompiled/${set}.cc)
  target_link_libraries(precompiled_${set} PRIVATE tusk_spdlog)
  target_compile_options(precompiled_${set} PRIVATE ${precompiled_options})
  target_precompile_headers(precompiled_${set} PRIVATE ${standard_headers} ${ARGN})
endfunction()
tusk_precompiled_set(standard)
# g++ takes its settings for inlining from the precompiled header, so each level needs one of its own.
if(TUSK_UNITY)
  tusk_precompiled_set(cold)
  target_compile_options(precompiled_cold PRIVATE $<$<CONFIG:Release>:-Og>)
  tusk_precompiled_set(warm)
  target_compile_options(precompiled_warm PRIVATE $<$<CONFIG:Release>:-O1>)
endif()
if(TUSK_TESTS)
  tusk_precompiled_set(tests <gmock/gmock.h> <gtest/gtest.h>)
  target_compile_options(precompiled_tests PRIVATE $<$<CONFIG:Release>:-Og>)
  target_link_libraries(precompiled_tests PRIVATE GTest::gmock_main)
endif()

function(tusk_precompiled target set)
  if(set STREQUAL none)
    return()
  endif()
  # The same definitions everywhere: a target that does not log would else differ.
  target_link_libraries(${target} PRIVATE tusk_spdlog)
  target_compile_options(${target} PRIVATE ${precompiled_options})
  target_precompile_headers(${target} REUSE_FROM precompiled_${set})
  # CMake would give the code of a program -fPIE, and the compiler refuse headers made with -fPIC.
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "EXECUTABLE")
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_compile_options(${target} PRIVATE -fPIC)
  endif()
endfunction()
