#!/usr/bin/env bash
# The tutorial of RDDs runs on three workers and leaves no application behind, and local[N] reaches the DFS too.
# TIMEOUT: 400 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/jobs.sh"
. "$(dirname "$0")/../lib/python.sh"
. "$sources/tests/lib/wheel.sh"
use_installed_wheel
start_cluster --workers 3 -D dfs.replication=1

run_tutorial --mode disk

echo "to be or not to be" | tusk dfs -put - /text
tusk submit --master 'local[2]' "$sources/examples/python/word_count.py" /text "$(conf_value fs.defaultFS)/counts"
expect_equal "$(tusk dfs -cat '/counts/part-*' | sort | xargs)" "be 2 not 1 or 1 to 2"
echo here >local.txt
expect_failure tusk submit --master local "$sources/examples/python/word_count.py" local.txt
expect_contains "$failure" "it exists on this machine: put it into the DFS, or write file://$PWD/local.txt"
expect_nothing_left
