#!/usr/bin/env bash
# What was released goes on working: the folder of a cluster opens whole for each format version there was,
# and programs written for an earlier version compile, run in both modes, and say what they said.
# TIMEOUT: 240 s
. "$(dirname "$0")/../lib/cluster.sh"
released=$(cd "$(dirname "$0")/../released" && pwd)
build_tree=$(cd "$TUSK_BIN/.." && pwd)

for archive in "$released"/format*.tar.zst; do
  tar -C "$scratch" -I zstd -xf "$archive"
  cluster=$scratch/kept
  cluster_dirs+=("$cluster")
  tusk cluster start --dir "$cluster" --base-port "$(free_base_port)" >"$scratch/start.log" 2>&1 ||
    { cat "$scratch/start.log"; fail "the folder of ${archive##*/} does not start"; }
  export HADOOP_CONF_DIR=$cluster/conf
  expect_equal "$(tusk dfs -cat /kept/blocks | cksum)" "$(seq 200000 | cksum)" "a file of two blocks"
  expect_equal "$(tusk dfs -cat '/kept/имена 名前/ten')" "$(seq 20)" "an appended file"
  expect_equal "$(tusk dfs -cat /kept/deep/a/moved)" 1 "a renamed file"
  expect_equal "$(tusk dfs -ls -C /kept/deep/a/b | sort | tr -d '\n')" \
    "$(printf '/kept/deep/a/b/%s\n' 3 4 5 6 7 8 9 10 11 12 c | sort | tr -d '\n')" "a folder"
  expect_equal "$(tusk dfs -stat '%a %u:%g' /kept/deep/a/b/3)" "644 alice:staff" "an owner"
  expect_equal "$(tusk dfs -stat '%a' /kept/deep/a/b/c)" 1770 "a mode"
  expect_equal "$(tusk dfs -stat '%b' /kept/empty)" 0 "an empty file"
  seq 5 | tusk dfs -put - /kept/new
  expect_equal "$(tusk dfs -cat /kept/new)" "$(seq 5)" "a new file beside the old ones"
  # It becomes a pair, and the new NameNode has it all.
  listing=$(tusk dfs -ls -R /kept)
  tusk cluster start --dir "$cluster" --ha >/dev/null
  kill_hard "$(pid_of namenode-nn1)"
  expect_equal "$(tusk dfs -ls -R /kept)" "$listing" "the names at the second NameNode"
  expect_equal "$(tusk dfs -cat /kept/blocks | cksum)" "$(seq 200000 | cksum)" "a file of two blocks there"
  tusk cluster stop --dir "$cluster" >/dev/null
  unset HADOOP_CONF_DIR
  rm -r "$scratch/kept"
done

compiler=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$build_tree/CMakeCache.txt")
{ cmake -G Ninja -S "$released/programs" -B "$scratch/programs" -DCMAKE_CXX_COMPILER="$compiler" \
    -DCMAKE_PREFIX_PATH="$build_tree" && cmake --build "$scratch/programs"; } >"$scratch/build.log" 2>&1 ||
  { cat "$scratch/build.log"; fail "a released program does not build"; }

start_cluster --workers 2 -D dfs.replication=1 -D dfs.blocksize=1m
seq 100 999 | tusk dfs -put - /lines
printf 'aaaabbbbcccc' | tusk dfs -put - /records
for mode in disk memory; do
  tusk job run --mode $mode "$scratch/programs/shelves" /lines /records "/$mode" 2>"$scratch/err" ||
    { cat "$scratch/err"; fail "shelves does not run in $mode mode"; }
  expect_equal "$(tusk dfs -cat "/$mode/shelves/part-*" | sort | tr '\t\n' ' ,')" \
    "0/0 82350,0/1 82800,1/0 82050,1/1 82500,2/0 82650,2/1 82200," "shelves, $mode mode"
  expect_equal "$(tusk dfs -cat "/$mode/labels/part-*" | tr '\t\n' ' ,')" "aaaa true,bbbb false,cccc false," "labels, $mode mode"
  said=$(tusk job run --mode $mode "$scratch/programs/routes" /lines "/$mode" 2>"$scratch/err") ||
    { cat "$scratch/err"; fail "routes does not run in $mode mode"; }
  expect_equal "$said" "4 Aachen 48 2 Bonn 21 1 Celle 39 1 100 999 900 left right|right 1 gone" "routes, $mode mode"
  expect_equal "$(tusk dfs -cat "/$mode/costs/part-*" | sort | tr '\t\n' ' ,')" "Aachen 49,Bonn 22,Celle 40," "costs, $mode mode"
done
