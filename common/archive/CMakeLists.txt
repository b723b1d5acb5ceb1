tusk_library(common_archive SRCS archive_reader.cc unpack.cc DEPS common_base)
tusk_test(common_archive_test SRCS unpack_test.cc DEPS common_archive common_process common_testing LABELS unit)
if(TUSK_CONDA_PREFIX)  # conda-forge has only shared libraries.
  tusk_import_library(shared_archive archive.h archive)
  target_link_libraries(common_archive PUBLIC shared_archive ZLIB::ZLIB)
  return()
endif()

# The shared libarchive loads libxml2 and ICU, which would slow every start and double the packages.
# Of the static libraries a program gets only what the readers of tar and zip need.
tusk_import_library(static_archive archive.h libarchive.a)
tusk_import_library(static_lzma lzma.h liblzma.a)
tusk_import_library(static_zstd zstd.h libzstd.a)
tusk_import_library(static_bzip2 bzlib.h libbz2.a)
tusk_import_library(static_zlib zlib.h libz.a)
target_link_libraries(common_archive PUBLIC static_archive static_lzma static_zstd static_bzip2 static_zlib)
# These copies do not replace the shared libraries that other parts of a process use. Each has an
# option of its own, because mold 1.10 takes all memory when it is given a list.
foreach(copy liblzma.a libzstd.a libbz2.a libz.a)
  target_link_options(common_archive INTERFACE LINKER:--exclude-libs=${copy})
endforeach()
