#!/usr/bin/env bash
# What was released goes on working: the folder of a cluster opens whole for each format version there was,
# also a pair's and after a failover, and programs read the object files that an earlier version has saved.
# TIMEOUT: 240 s
. "$(dirname "$0")/../lib/cluster.sh"
released=$(cd "$(dirname "$0")/../released" && pwd)
build_tree=$(cd "$TUSK_BIN/.." && pwd)

# Starts the cluster of an archive of make_data.sh.
open_folder() {  # ARCHIVE
  tar -C "$scratch" -I zstd -xf "$1"
  cluster=$scratch/kept
  cluster_dirs+=("$cluster")
  tusk cluster start --dir "$cluster" --base-port "$(free_base_port)" >"$scratch/start.log" 2>&1 ||
    { cat "$scratch/start.log"; fail "the folder of ${1##*/} does not start"; }
  export HADOOP_CONF_DIR=$cluster/conf
}

close_folder() {
  tusk cluster stop --dir "$cluster" >/dev/null
  unset HADOOP_CONF_DIR
  rm -r "$scratch/kept"
}

expect_kept() {
  expect_equal "$(tusk dfs -cat /kept/blocks | cksum)" "$(seq 200000 | cksum)" "a file of two blocks"
  expect_equal "$(tusk dfs -cat '/kept/имена 名前/ten')" "$(seq 20)" "an appended file"
  expect_equal "$(tusk dfs -cat /kept/deep/a/moved)" 1 "a renamed file"
  expect_equal "$(tusk dfs -ls -C /kept/deep/a/b | sort | tr -d '\n')" \
    "$(printf '/kept/deep/a/b/%s\n' 3 4 5 6 7 8 9 10 11 12 c | sort | tr -d '\n')" "a folder"
  expect_equal "$(tusk dfs -cat /kept/deep/a/b/{3..12})" "$(seq 3 12)" "its files"
  expect_equal "$(tusk dfs -stat '%a %u:%g' /kept/deep/a/b/3)" "644 alice:staff" "an owner"
  expect_equal "$(tusk dfs -stat '%a' /kept/deep/a/b/c)" 1770 "a mode"
  expect_equal "$(tusk dfs -stat '%b' /kept/empty)" 0 "an empty file"
}

# Writes a new file, ends the active NameNode, and finds it all at the other one.
expect_kept_after_failover() {  # [--ha]
  local listing active=nn1
  seq 5 | tusk dfs -put - /kept/new
  listing=$(tusk dfs -ls -R /kept)
  [ "${1:-}" != --ha ] || tusk cluster start --dir "$cluster" --ha >/dev/null
  [ "$(hdfs haadmin -getServiceState nn2)" != active ] || active=nn2
  injects_faults
  kill_hard "$(pid_of namenode-$active)"
  expect_equal "$(tusk dfs -ls -R /kept)" "$listing" "the names at the other NameNode"
  expect_equal "$(tusk dfs -cat /kept/new)" "$(seq 5)" "a new file beside the old ones"
  expect_kept
}

for archive in "$released"/format*.tar.zst; do
  open_folder "$archive"
  expect_kept
  expect_kept_after_failover --ha  # It becomes a pair first.
  close_folder
done

compiler=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$build_tree/CMakeCache.txt")
{ cmake -G Ninja -S "$released/programs" -B "$scratch/programs" -DCMAKE_CXX_COMPILER="$compiler" \
    -DCMAKE_PREFIX_PATH="$build_tree" && cmake --build "$scratch/programs"; } >"$scratch/build.log" 2>&1 ||
  { cat "$scratch/build.log"; fail "a released program does not build"; }

# A pair's folder, with the files that two programs of its release have saved.
for archive in "$released"/pair-*.tar.zst; do
  open_folder "$archive"
  expect_kept
  expect_kept_after_failover
  said=$(tusk job run "$scratch/programs/ledger" /cc /kept/saved/cc 2>"$scratch/err") ||
    { cat "$scratch/err"; fail "ledger does not run"; }
  expect_equal "$said" "200 c 3300 b 3234 a 3366" ledger
  expect_equal "$(tusk dfs -cat '/cc/largest/part-*' | sort | tr '\t\n' ' ,')" "a 99,b 97,c 98," "the largest bookings"
  expect_equal "$(tusk dfs -cat '/cc/largest/record-*' | xargs)" "a 99" "a named output"
  # It has got a second ResourceManager, which runs the next program and remembers the first.
  tusk chaos kill resourcemanager >/dev/null
  expect_contains "$(yarn application -list -appStates FINISHED)" SUCCEEDED
  said=$(tusk submit "$released/programs/ledger.py" /py /kept/saved/py 2>"$scratch/err") ||
    { cat "$scratch/err"; fail "ledger.py does not run"; }
  expect_equal "$said" "200 c 3300 98 b 3234 97 a 3366 99" ledger.py
  for language in cc py; do
    expect_equal "$(tusk dfs -text "/$language/pairs/part-*")" "$(tusk dfs -text "/kept/saved/$language/pairs/part-*")" \
      "the pairs that ledger.$language saves"
  done
  close_folder
done
