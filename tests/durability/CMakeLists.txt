tusk_test(namenode_power_loss_test
          SRCS namenode_power_loss_test.cc namenode_scenario.cc namenode_trial.cc
               namesystem_test_peer.cc
          DEPS planted_namenode_namesystem namenode_namesystem test_model common_testing LABELS unit TIMEOUT 600)
target_compile_definitions(namenode_power_loss_test PRIVATE TUSK_PLANTED_BUGS)
tusk_test(namenode_two_users_test SRCS two_users_test.cc two_users.cc namesystem_test_peer.cc
          DEPS namenode_namesystem common_testing LABELS unit)
tusk_test(namenode_shared_log_test SRCS shared_log_test.cc two_users.cc namesystem_test_peer.cc
          DEPS namenode_ha common_testing LABELS unit)
