# Every package Tusk uses, once. `scripts/install_deps.sh` installs them.
find_package(Threads REQUIRED)
# Protobuf comes before gRPC. From version 22 on it needs Abseil, which only its own CMake file knows.
find_package(Protobuf CONFIG QUIET)
if(NOT Protobuf_FOUND)
  find_package(Protobuf REQUIRED)
endif()
# Precompiled headers include protobuf's, so all targets need its definitions, whether they link it or not.
add_compile_definitions($<TARGET_PROPERTY:protobuf::libprotobuf-lite,INTERFACE_COMPILE_DEFINITIONS>)
find_package(gRPC CONFIG REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS filesystem)
find_package(spdlog CONFIG REQUIRED)
find_package(pugixml CONFIG REQUIRED)
find_package(leveldb CONFIG REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Iconv REQUIRED)  # It is part of glibc, but conda-forge's header names a library of its own.
if(TUSK_TESTS)
  find_package(GTest REQUIRED)
  include(GoogleTest)
endif()

# A package without a CMake file of its own.
function(tusk_import_library name header library)
  find_path(${name}_INCLUDE ${header} REQUIRED)
  find_library(${name}_LIBRARY ${library} REQUIRED)
  add_library(${name} INTERFACE IMPORTED GLOBAL)
  target_include_directories(${name} INTERFACE ${${name}_INCLUDE})
  target_link_libraries(${name} INTERFACE ${${name}_LIBRARY})
endfunction()
tusk_import_library(isal isa-l.h isal)
tusk_import_library(lz4 lz4.h lz4)
tusk_import_library(zstdlib zstd.h zstd)
tusk_import_library(snappylib snappy.h snappy)
tusk_import_library(bzip2 bzlib.h bz2)
tusk_import_library(re2lib re2/re2.h re2)
# The archive, so that the kernels need no library beside them. Its code is position-independent.
tusk_import_library(pcre2 pcre2.h libpcre2-32.a)
target_link_libraries(pcre2 INTERFACE -Wl,--exclude-libs=libpcre2-32.a)  # libtusk must not export its functions.
tusk_import_library(xxhash xxhash.h xxhash)

# Each shared library slows the start of a command, so programs take Boost.Filesystem's archive. Its
# code is not position-independent: shared libraries cannot.
add_library(tusk_boost_filesystem INTERFACE)
if(TUSK_CONDA_PREFIX)  # conda-forge has only shared libraries.
  target_link_libraries(tusk_boost_filesystem INTERFACE Boost::filesystem)
else()
  find_library(boost_filesystem_ARCHIVE libboost_filesystem.a REQUIRED)
  target_link_libraries(
    tusk_boost_filesystem
    INTERFACE "$<IF:$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>,${boost_filesystem_ARCHIVE},Boost::filesystem>")
endif()

add_library(tusk_spdlog INTERFACE)
target_compile_definitions(tusk_spdlog INTERFACE SPDLOG_COMPILED_LIB SPDLOG_FMT_EXTERNAL)
target_link_libraries(tusk_spdlog INTERFACE spdlog::spdlog)
