if(NOT TARGET Tusk::tusk)
  return()
endif()

tusk_bench_job(bench_rdd_programs SRCS programs.cc)
# At -O2 g++ 12 does not unroll the loops over a point's coordinates.
target_compile_options(bench_rdd_programs PRIVATE $<$<CONFIG:Release>:-O3>)
tusk_bench_job(bench_plain_page_rank SRCS plain_page_rank.cc)
