# What plain programs are measured against: the same work, tuned by hand.
if(NOT TARGET Tusk::tusk)
  return()
endif()

tusk_bench_job(bench_tuned_mean_by_key SRCS mean_by_key.cc)
tusk_test(bench_reference_test SRCS word_count_test.cc DEPS mapreduce_formats common_testing LABELS unit)
if(TARGET bench_reference_test)
  target_include_directories(bench_reference_test PRIVATE ${PROJECT_SOURCE_DIR}/include)
endif()
