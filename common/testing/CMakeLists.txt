if(TUSK_TESTS)
  tusk_library(common_testing SRCS test_seed.cc temp_dir.cc fault_env.cc ../kv/testing/memory_store.cc
               DEPS common_kv common_base common_concurrent common_io GTest::gmock)
  tusk_test(common_testing_test SRCS fault_env_test.cc DEPS common_testing LABELS unit)
endif()
