# Fuzz targets. With libFuzzer (preset fuzz) `ninja fuzzers` makes them and no more than what they link.
# In every other build each is a unit test that runs the target's seeds, so that no target can rot.
add_custom_target(fuzzers)

# tusk_fuzzer(name [SRCS ...] DEPS ...): <name>_fuzz.cc, with SRCS, becomes the program fuzz/<name>.
function(tusk_fuzzer name)
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS" ${ARGN})
  if(NOT TUSK_FUZZ)
    # Two programs share them, since a single one would take the compiler too much memory.
    set(program fuzz_hdfs_tests)
    if(ARG_DEPS MATCHES "yarnlite|mapreduce|cli_")
      set(program fuzz_yarn_tests)
    endif()
    file(STRINGS ${name}_fuzz.cc shared_headers REGEX "^#include .tests/fuzz/")
    list(JOIN shared_headers "\n" shared_headers)
    configure_file(replay_seeds.cc.in ${name}_seeds.cc @ONLY)
    tusk_test(${program} SRCS ${CMAKE_CURRENT_BINARY_DIR}/${name}_seeds.cc ${ARG_SRCS} DEPS ${ARG_DEPS} LABELS unit)
    # As in a unity build, g++ takes the included source for a header.
    target_compile_options(${program} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    return()
  endif()
  add_executable(fuzz_${name} ${name}_fuzz.cc ${ARG_SRCS})
  set_target_properties(fuzz_${name} PROPERTIES OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY
                                                                    ${PROJECT_BINARY_DIR}/fuzz)
  target_link_libraries(fuzz_${name} PRIVATE ${ARG_DEPS} tusk_spdlog protobuf::libprotobuf-lite
                                             common_base)
  add_dependencies(fuzzers fuzz_${name})
  target_sources(fuzz_${name} PRIVATE fuzz_target.cc)
  set_source_files_properties(fuzz_target.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
endfunction()

tusk_fuzzer(archive DEPS common_archive common_testing)
tusk_fuzzer(avro DEPS cli_avro)
tusk_fuzzer(client_protocol SRCS ${PROJECT_SOURCE_DIR}/tests/durability/two_users.cc
                                 ${PROJECT_SOURCE_DIR}/tests/durability/namesystem_test_peer.cc
            DEPS namenode_rpc namenode_namesystem common_testing GTest::gmock)
tusk_fuzzer(configuration DEPS common_config)
tusk_fuzzer(datatransfer DEPS datanode_transfer common_testing GTest::gmock)
tusk_fuzzer(edits DEPS namenode_namesystem common_testing GTest::gmock)
tusk_fuzzer(hosts_file DEPS common_hosts)
tusk_fuzzer(java_history DEPS mapreduce_java_history)
tusk_fuzzer(image DEPS namenode_namesystem common_testing GTest::gmock)
tusk_fuzzer(inside_links DEPS common_grpc_datanode_link yarnlite_node_link common_rpc)
tusk_fuzzer(journal DEPS journal_server common_testing)
tusk_fuzzer(local_file_service DEPS yarnlite_nodemanager common_testing)
tusk_fuzzer(mapreduce_shuffle DEPS yarnlite_nodemanager common_testing)
tusk_fuzzer(node_state DEPS yarnlite_nodemanager)
tusk_fuzzer(queue_config DEPS yarnlite_scheduler)
tusk_fuzzer(replica_files DEPS datanode_storage common_testing GTest::gmock)
tusk_fuzzer(resourcemanager_log DEPS yarnlite_resourcemanager common_testing)
tusk_fuzzer(rpc_client DEPS common_rpc_hdfs)
tusk_fuzzer(rpc_server DEPS common_rpc common_testing)
tusk_fuzzer(sasl DEPS common_security common_grpc yarnlite_wire common_testing)
tusk_fuzzer(sequence_file DEPS mapreduce_formats)
tusk_fuzzer(submission_json DEPS yarnlite_resourcemanager_rest)
tusk_fuzzer(task_protocol DEPS mapreduce_link mapreduce_job_codec mapreduce_job_page mapreduce_shuffle)
tusk_fuzzer(tracking_url DEPS yarnlite_resourcemanager_web)
tusk_fuzzer(webhdfs DEPS common_webhdfs_request)
