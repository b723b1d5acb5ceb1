# The jobs are written as a user's programs are, and so are the loops they are compared with.
if(NOT TARGET Tusk::tusk)
  return()
endif()

tusk_bench(bench_make_text SRCS make_text.cc ${PROJECT_SOURCE_DIR}/cli/commands/bench/zipf_text.cc)
tusk_bench(bench_word_count_reference SRCS word_count_reference.cc DEPS Tusk::tusk Threads::Threads)
tusk_bench(bench_regression_reference SRCS regression_reference.cc DEPS Threads::Threads)
tusk_bench(bench_empty_tasks SRCS empty_tasks.cc DEPS Tusk::tusk)
tusk_bench(bench_regression_without_cache SRCS regression_without_cache.cc DEPS Tusk::tusk)
foreach(program bench_make_text bench_word_count_reference bench_empty_tasks
                bench_regression_without_cache bench_regression_reference)
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
endforeach()
# The example's program is at -O3; the loop it is measured against may use what this machine has.
target_compile_options(bench_regression_without_cache PRIVATE $<$<CONFIG:Release>:-O3>)
target_compile_options(bench_regression_reference PRIVATE $<$<CONFIG:Release>:-O3 -march=native>)
