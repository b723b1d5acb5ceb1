tusk_library(common_base SRCS status.cc log.cc random.cc hex.cc clock.cc exit.cc installation.cc quantity.cc text.cc
             DEPS tusk_spdlog Threads::Threads)
set_source_files_properties(installation.cc PROPERTIES COMPILE_DEFINITIONS TUSK_RELEASE="${PROJECT_VERSION}")
tusk_test(common_base_test SRCS status_test.cc bytes_test.cc text_test.cc DEPS common_base LABELS unit)
