tusk_library(datanode_web SRCS status_pages.cc webhdfs_transfers.cc
             DEPS datanode_storage client common_http common_httpauth common_metrics common_pages common_webhdfs_request)
