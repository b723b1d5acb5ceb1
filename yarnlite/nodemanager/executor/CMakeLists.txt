tusk_program(
  tusk-container-executor
  SRCS executor_main.cc hidden_home.cc job_ids.cc settings.cc
  DEPS yarnlite_supervisor
  HEADERS none)
target_link_options(tusk-container-executor PRIVATE LINKER:-z,relro,-z,now)

# It is preloaded into programs that have neither a sanitizer's runtime nor that of C++.
add_library(tusk_job_name MODULE job_name.cc)
target_include_directories(tusk_job_name PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(tusk_job_name PRIVATE -fno-exceptions -fno-sanitize=all)
target_link_options(tusk_job_name PRIVATE -fno-sanitize=all LINKER:--no-undefined)
target_link_libraries(tusk_job_name PRIVATE ${CMAKE_DL_LIBS})
add_dependencies(tusk-container-executor tusk_job_name)
