tusk_library(common_base SRCS status.cc log.cc random.cc hex.cc clock.cc exit.cc installation.cc path.cc quantity.cc text.cc
             DEPS tusk_spdlog Threads::Threads)
target_compile_definitions(common_base PRIVATE TUSK_RELEASE="${PROJECT_VERSION}")
tusk_test(common_base_test SRCS status_test.cc bytes_test.cc text_test.cc DEPS common_base LABELS unit)
