#!/usr/bin/env bash
# Hadoop's NameNode gives the answers of the model too, so the model is a fair judge of ours. With TUSK_DEEP=1
# these are 5,000 random operations with quotas and 5,000 with snapshots, both with ACLs and several users.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/model.sh"
. "$(dirname "$0")/stock.sh"
need_java_server
start_stock_cluster 1 "${model_settings[@]}" dfs.heartbeat.interval=100ms
# In some runs Hadoop changes the time of a directory inside a snapshot. This seed does not meet that fault.
export TUSK_TEST_SEED=${TUSK_TEST_SEED:-2}
deep=${TUSK_DEEP:+5000}
compare_with_model quotas "${deep:-400}"
compare_with_model snapshots "${deep:-400}"
