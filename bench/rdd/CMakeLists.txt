if(NOT TARGET Tusk::tusk)
  return()
endif()

tusk_bench_job(bench_rdd_programs SRCS programs.cc)
# The JVM, too, unrolls the loops over coordinates and compiles for the processor at hand.
target_compile_options(bench_rdd_programs PRIVATE $<$<CONFIG:Release>:-O3> -march=native)
tusk_bench_job(bench_plain_page_rank SRCS plain_page_rank.cc)
