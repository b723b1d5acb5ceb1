tusk_library(
  yarnlite_scheduler
  SRCS allocations.cc asks.cc delay.cc fair_scheduler.cc node_choice.cc node_ledger.cc parked_asks.cc
       preemptor.cc queue_config.cc scheduler_reports.cc share_tree.cc victim_choice.cc
  DEPS yarnlite_api common_base common_security)
tusk_test(yarnlite_scheduler_test SRCS asks_test.cc delay_test.cc fair_scheduler_test.cc node_ledger_test.cc
                                       queue_config_test.cc sharing_test.cc
          DEPS yarnlite_scheduler common_testing LABELS unit)
