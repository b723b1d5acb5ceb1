tusk_library(test_model
             SRCS model.cc model_names.cc model_snapshots.cc operation.cc random_operations.cc rights.cc
             DEPS common_base common_protocol common_rpc common_security)
tusk_test(namesystem_model_test SRCS namesystem_test.cc DEPS test_model namenode_namesystem common_testing
          LABELS unit TIMEOUT 600)
