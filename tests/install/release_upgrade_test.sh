#!/usr/bin/env bash
# A pair that an earlier release has started is upgraded one daemon at a time, while a writer and a session go on.
# The cluster is then secured with its files.
# It builds the release from the history, unless TUSK_RELEASE_BUILD names a build folder of it.
# TIMEOUT: 1800 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/packages.sh"
injects_faults
deep || { echo "SKIPPED: it runs with TUSK_DEEP=1"; exit 77; }
release=ec95bd77
cd "$scratch" || exit

old_build=${TUSK_RELEASE_BUILD:-$scratch/release/build/release}
if [ -z "${TUSK_RELEASE_BUILD:-}" ]; then
  git -C "$sources" cat-file -e $release || skip_unless_required "this clone lacks commit $release"
  git clone -q --no-checkout "$sources" release
  git -C release checkout -q $release
  quietly env -C release cmake --preset release -DTUSK_TESTS=OFF -DTUSK_WERROR=OFF
  quietly env -C release cmake --build --preset release
fi
old() { PATH=$old_build/bin:$PATH "$@"; }

expect_job() {  # OUTPUT
  quietly tusk job run wordcount /books/text "$1"
  expect_equal "$(hdfs dfs -cat "$1/part-*" | sort | xargs)" "be 2 not 1 or 1 to 2" "the counts in $1"
}
rounds() { wc -l <sums; }
has_more_rounds() { [ "$(rounds)" -gt "$1" ]; }

echo "the release at work"
old start_cluster --ha --workers 3 -D dfs.blocksize=1m
old hdfs dfs -mkdir /books
echo to be or not to be | old hdfs dfs -put - /books/text
quietly old hdfs dfsadmin -allowSnapshot /books
quietly old hdfs dfs -createSnapshot /books before
cat >session.py <<'PYTHON'
import os, time
from pyspark import SparkContext

pairs = SparkContext().parallelize(range(1000), 6).map(lambda n: (n % 7, n)).cache()
while not os.path.exists("finish"):
    print(pairs.reduceByKey(lambda a, b: a + b).values().sum(), flush=True)
    time.sleep(0.2)
PYTHON
busy() { until [ -e finish ]; do head -c 100001 /dev/urandom; sleep 0.1; done; }
end_load() { touch "$scratch/finish"; wait "$writer" "$session"; }
busy | tee written | hdfs dfs -put - /written & writer=$!
tusk submit --master yarn --num-executors 2 session.py >sums & session=$!
at_finish+=(end_load)
eventually 60 has_more_rounds 0

# The order of docs/operations/upgrade.md. A job runs on each mixture of daemons.
for daemon in journalnode-jn{1,2,3} namenode-nn{2,1} resourcemanager{-rm2,} historyserver {datanode,nodemanager}-127.0.10.{1,2,3}; do
  echo "$daemon"
  quietly tusk cluster restart --dir "$cluster" "$daemon"
  expect_equal "$(dirname "$(readlink "/proc/$(cut -d ' ' -f 1 "$cluster/run/$daemon.pid")/exe")")" "$(realpath "$TUSK_BIN")"
  eventually 60 has_more_rounds "$(rounds)"
  expect_job "/counts/$daemon"
done
touch finish
wait "$writer" || fail "the writer has not outlasted the upgrade"
wait "$session" || fail "the session has not outlasted the upgrade"
unset 'at_finish[-1]'
expect_equal "$(sort -u sums)" 499500 "the session's results"
hdfs dfs -cat /written | cmp - written

echo "tokens need the highest feature level"
quietly tusk cluster stop --dir "$cluster"
quietly tusk cluster start --dir "$cluster" --encrypt
quietly tusk token issue ann ann.token
active=nn1
[ "$(hdfs haadmin -getServiceState nn1)" = active ] || active=nn2
kill_hard "$(pid_of namenode-$active)"
export HADOOP_TOKEN_FILE_LOCATION=$scratch/ann.token
hdfs dfs -cat /written | cmp - written
expect_equal "$(hdfs dfs -cat /books/.snapshot/before/text)" "to be or not to be"
expect_failure hdfs dfs -rm /written
expect_contains "$failure" "Permission denied: user=ann"
unset HADOOP_TOKEN_FILE_LOCATION
expect_job /counts/secure
