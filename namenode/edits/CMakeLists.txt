tusk_library(namenode_edits SRCS backup.cc edit_chain.cc empty_edit.cc hand_over_edit.cc image.cc image_copy.cc
             log_salvage.cc mirrored_env.cc name_dirs.cc origin.cc restored_logins.cc skip_ids.cc
             storage_dir.cc
             DEPS common_base common_concurrent common_fault common_io common_kv common_protocol
                  journal_log proto_tusk_edits)
tusk_test(namenode_edits_test SRCS backup_test.cc image_test.cc name_dirs_test.cc origin_test.cc
          storage_dir_test.cc DEPS namenode_edits common_testing LABELS unit)
