tusk_folders(engine api formats rdd regex streaming python java history rpc client server)

# The program of mapred streaming is built in as word count is, and stands with it.
add_executable(streaming streaming/streaming_main.cc)
tusk_precompiled(streaming standard)
tusk_integration_needs(streaming)
target_link_libraries(streaming PRIVATE Tusk::tusk)
set_target_properties(streaming PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/examples)
