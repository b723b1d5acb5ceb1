#!/usr/bin/env bash
# Hadoop's distcp on our YARN keeps a backup by the differences of snapshots, and undoes changes by them.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
only_deep
. "$(dirname "$0")/engines.sh"
. "$(dirname "$0")/mapreduce.sh"
one_machine

dfs() { user hdfs dfs -D dfs.blocksize=1m "$@"; }
# No two files have the same content, so one in the wrong place shows.
put() { local path; for path in "$@"; do head -c 3000 /dev/urandom | dfs -put -f - "/data/$path"; done; }
append() { head -c "$2" /dev/urandom | dfs -appendToFile - "/data/$1"; }
move() { dfs -mv "/data/$1" "/data/$2"; }
swap() { move "$1" swapped; move "$2" "$1"; move swapped "$2"; }
distcp() { step "distcp $*"; submit hadoop distcp "${small[@]}" -m 1 "$@"; }
counter() { sed -n "s/^\s*$1=//p" "$scratch/err"; }

snapshot() {  # NAME: of /data, of which a local copy is kept
  dfs -get /data "$1"
  dfs -createSnapshot /data "$1" >/dev/null
}
expect_tree() {  # PATH NAME: PATH holds what /data did at that snapshot
  rm -rf "$scratch/actual"
  dfs -get "$1" actual
  diff -r "$scratch/$2" "$scratch/actual"
}

dfs -mkdir -p /data/{left,right,outer/middle/inner,doomed/below,parent/child,becomes-file} /elsewhere
put same renamed one two deleted replaced appended cut leaves becomes-folder {left,right}/file \
  outer/{file,middle/{file,gone,inner/file}} doomed/{rescued,below/file} parent/{file,child/file} 'a name+%ü'
append large 2500000
put ../elsewhere/arrives
user hdfs dfsadmin -allowSnapshot /data
snapshot s1
distcp -pb -update /data/.snapshot/s1 /backup
expect_tree /backup s1
user hdfs dfsadmin -allowSnapshot /backup
dfs -createSnapshot /backup s1

move renamed left/new-name
move large moved-large
move 'a name+%ü' 'another name+%ü'
swap one two
swap left right
dfs -rm /data/deleted
put replaced created
append appended 1500000
dfs -truncate -w 1000 /data/cut
append cut 24
# Changes inside a folder that moves.
append outer/middle/inner/file 10
dfs -rm /data/outer/middle/gone
move outer/middle/file outer/middle/inner/sunk
move outer right/outer
put right/outer/middle/created
# A file outlives its folder, and a folder changes places with its parent.
move doomed/rescued rescued
dfs -rm -r /data/doomed
move parent/child child
move parent child/parent
dfs -rm -r /data/becomes-{file,folder}
dfs -mkdir -p /data/becomes-folder/below /data/empty
put becomes-file becomes-folder/below/file
move leaves ../elsewhere
move ../elsewhere/arrives arrives
snapshot s2
put after-the-snapshot
distcp -pb -update -diff s1 s2 /data /backup
expect_tree /backup s2
expect_tree /backup/.snapshot/s1 s1
# What only moved is renamed in the backup, not copied: seven new files, and three that changed. As on Hadoop,
# the file that left a deleted folder is a new one.
expect_equal "$(counter 'Bytes Copied')" $((7 * 3000 + 1503000 + 1024 + 3010))
dfs -createSnapshot /backup s2

append moved-large 700000
swap child right
snapshot s3
distcp -pb -update -append -diff s2 s3 /data /backup
expect_tree /backup s3
expect_equal "$(counter 'Bytes Copied')" $((700000 + 3000)) "only the new bytes are copied"

step "a backup that has changed since its snapshot is refused"
expect_failure user hadoop distcp "${small[@]}" -update -diff s2 s3 /data /backup
expect_contains "$failure" "The target has been modified since snapshot s2"

distcp -pb -update -rdiff s3 s1 /data /data
expect_tree /data s1
expect_tree /data/.snapshot/s3 s3

dfs -setfacl -m user:bob:r-- /data/large
dfs -setfattr -n user.origin -v here /data/large
dfs -mkdir /chunks
distcp -pbpax -blocksperchunk 1 /data/large /chunks
dfs -cat /chunks/large | cmp - "$scratch/s1/large"
expect_contains "$(dfs -getfacl /chunks/large)" user:bob:r--
expect_contains "$(dfs -getfattr -d /chunks/large)" 'user.origin="here"'
step "done"
