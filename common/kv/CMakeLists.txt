tusk_library(common_kv SRCS leveldb_env.cc leveldb_store.cc
             DEPS common_base common_io leveldb::leveldb)
tusk_test(common_kv_test SRCS kv_store_test.cc DEPS common_kv common_testing LABELS unit)
