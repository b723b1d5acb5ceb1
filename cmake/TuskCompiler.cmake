# Language, warnings, sanitizers, and the faster tools where this machine has them.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR " Tusk needs GCC 16, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}: run ./demo, which installs it")
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # Tusk has no modules. The scan would read each source twice, and turn unity builds off.
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)

# A compiler from conda-forge goes with the libraries beside it (environment.yml), not with the system's.
get_filename_component(compiler_prefix "${CMAKE_CXX_COMPILER}/../.." ABSOLUTE)
if(EXISTS "${compiler_prefix}/conda-meta")
  set(TUSK_CONDA_PREFIX "${compiler_prefix}" CACHE INTERNAL "The conda environment that Tusk is built with")
  list(PREPEND CMAKE_PREFIX_PATH "${TUSK_CONDA_PREFIX}")
endif()

# CHECK stays on in every preset: a broken invariant must stop the process, not corrupt data.
# NDEBUG drops only the debugging checks in the headers of protobuf and Boost.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1")

# A user can do nothing about the warnings of a newer compiler, and looking for them takes time.
if(TUSK_WERROR)
  add_compile_options(-Wall -Wextra -Werror -Wno-missing-field-initializers)
  # Debian's Abseil includes <ciso646>, which warns that it is obsolete. Clang reports that even in a system header.
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-Wno-error=cpp>)
endif()
add_compile_options(-fno-omit-frame-pointer)
add_link_options(-Wl,--as-needed)
# Messages name a source by its place in the tree, wherever the tree was.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-maybe-uninitialized)  # g++ reports optionals that are initialised (GCC bug 80635).
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # clang uses the standard library of g++. By itself it would take Debian's, which lacks much of C++23.
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  add_compile_options(--gcc-install-dir=${gcc_folder})
  add_link_options(--gcc-install-dir=${gcc_folder} LINKER:-rpath,${gcc_folder})
  # Asio 1.74 does not recognise clang's coroutines by itself.
  add_compile_definitions(BOOST_ASIO_HAS_CO_AWAIT=1 BOOST_ASIO_HAS_STD_COROUTINE=1)
  add_compile_options(-Wno-deprecated-declarations)
endif()
# What these two kinds of build are for are warnings and reports: code that is quick to make is
# enough. (A file under ASan and UBSan: clang -O0 4 s, clang -O1 8 s, g++ -O1 12 s.)
if(TUSK_ANALYZE)
  set(CMAKE_CXX_FLAGS_DEBUG "-O0")
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-Wthread-safety>)
elseif(TUSK_SANITIZE AND NOT TUSK_FUZZ)
  set(CMAKE_CXX_FLAGS_DEBUG "-O0 -gline-tables-only")
endif()

if(TUSK_SANITIZE)
  add_compile_options(-fsanitize=${TUSK_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${TUSK_SANITIZE})
  if(TUSK_SANITIZE MATCHES "thread")
    add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
  endif()
endif()

# One compiler for each core, but no more than fit into memory, a container's limit included. The
# largest unit takes about 1,200 MB; each compiler is given this many.
set(compiler_mb 1500)
cmake_host_system_information(RESULT memory_mb QUERY TOTAL_PHYSICAL_MEMORY)
if(EXISTS /sys/fs/cgroup/memory.max)
  file(STRINGS /sys/fs/cgroup/memory.max limit REGEX "^[0-9]+$")
  if(limit)
    math(EXPR limit "${limit} / 1048576")
    if(limit LESS memory_mb)
      set(memory_mb ${limit})
    endif()
  endif()
endif()
# A quarter is left to the desktop and whatever else runs.
math(EXPR compilers "${memory_mb} * 3 / 4 / ${compiler_mb}")
include(ProcessorCount)
ProcessorCount(cores)
if(cores GREATER 0 AND cores LESS compilers)
  set(compilers ${cores})
elseif(compilers LESS 1)
  set(compilers 1)
endif()
set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)

find_program(TUSK_CCACHE ccache)
if(TUSK_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Without these words ccache keeps nothing that was made with a precompiled header.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros ${TUSK_CCACHE})
endif()
find_program(TUSK_MOLD mold)
if(TUSK_MOLD AND NOT TUSK_CONDA_PREFIX)
  add_link_options(-fuse-ld=mold)
endif()

# Gives a library a private copy of what it uses of libstdc++. GNU ld links it, because mold keeps the imports of
# discarded code. One of those is arc4random, with which the packages would need glibc 2.36.
function(tusk_link_static_libstdcxx target)
  target_link_options(${target} PRIVATE -fuse-ld=bfd -static-libstdc++ LINKER:--exclude-libs,ALL LINKER:--gc-sections)
  # libstdc++ prints bfloat16 with this function, which the libgcc_s of Debian 12 lacks.
  target_link_options(${target} PRIVATE LINKER:--undefined=__extendbfsf2)
  target_link_libraries(${target} PRIVATE gcc)
endfunction()

set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
