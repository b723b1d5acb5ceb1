tusk_library(journal_server SRCS journal_codec.cc journal_host.cc journal_line.cc journal_port.cc
             journal_stub.cc journal_timeouts.cc journalnode_metrics.cc journalnode_server.cc
             line_frame.cc quorum_client.cc vote_guard.cc configured_quorums.cc guarded_quorum.cc
             DEPS journal_quorum common_config common_daemon common_grpc common_http common_io common_metrics common_net common_pages
                  common_httpauth common_process common_security proto_tusk_journal)
tusk_test(journal_server_test SRCS journal_line_test.cc journal_server_test.cc
          DEPS journal_server common_testing LABELS unit)
