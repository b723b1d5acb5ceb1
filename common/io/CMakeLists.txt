tusk_library(common_io SRCS buffer.cc checksum.cc codec.cc codec_blocks.cc codec_streams.cc directory_mode.cc env.cc
                            frame_file.cc overlay_env.cc posix_env.cc process_disk.cc slow_disk.cc
             DEPS common_base common_fault isal lz4 zstdlib snappylib bzip2 ZLIB::ZLIB)
tusk_test(common_io_test SRCS checksum_test.cc codec_test.cc env_test.cc frame_file_test.cc
          overlay_env_test.cc slow_disk_test.cc
          DEPS common_io common_testing LABELS unit)
