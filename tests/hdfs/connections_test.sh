#!/usr/bin/env bash
# Clients that only burden: thousands of idle connections, clients that ask and never read, frames of
# 2 GB announced. The servers' memory stays bounded, and other clients are served as before.
#
#   TUSK_IDLE   idle connections per port; otherwise 3000, and 10000 with TUSK_DEEP, in the deep check
# TIMEOUT: 240 s
# ALONE: it compares rates of calls.
. "$(dirname "$0")/../lib/cluster.sh"
deep=${TUSK_DEEP:+10000}
idle=${TUSK_IDLE:-${deep:-3000}}
lib=$(cd "$(dirname "$0")/../lib" && pwd)
load=$TUSK_BIN/../tests/namespace_load
ulimit -n "$(ulimit -Hn)"
[ "$(ulimit -n)" -gt $((idle + 200)) ] || skip_unless_required "only $(ulimit -n) descriptors are allowed"
start_cluster --workers 1 -D dfs.replication=1
port_of() { local address; address=$(conf_value "$1"); echo "${address##*:}"; }
namenode_rpc=$(conf_value fs.defaultFS); namenode_rpc=${namenode_rpc##*:}

# A folder with 1000 files: 100 KB a listing.
mkdir "$scratch/many"
(cd "$scratch/many" && for i in $(seq 1000); do : >"a-file-with-a-rather-long-name-$i"; done)
tusk dfs -put -t 8 "$scratch/many" /many
head -c 20000000 /dev/urandom >"$scratch/file"
tusk dfs -put "$scratch/file" /file

peak_kb() { sed -n 's/^VmHWM:[^0-9]*\([0-9]*\).*/\1/p' "/proc/$1/status"; }
forget_peak() { echo 5 >"/proc/$1/clear_refs"; }
seconds=${TUSK_DEEP:+2}
unread=100
compares_figures || seconds=3 unread=3  # who asks and does not read keeps a slow server busy for long
operations() { "$load" --conf "$HADOOP_CONF_DIR" --threads 8 --seconds "${seconds:-1}" | awk '/acknowledged/ { print $1 }'; }

ticks() { awk '{ print $14 + $15 }' "/proc/$1/stat"; }
# The process has done what it was asked for.
at_rest() { local before; before=$(ticks "$1"); sleep 0.3; [ $(($(ticks "$1") - before)) -le 3 ]; }

# crowd NAME PID LIMIT_MB KIND HOST PORT COUNT...: how the server with that pid takes it.
crowd() {
  local name=$1 pid=$2 limit_mb=$3 before alone crowded again share
  shift 3
  before=$(peak_kb "$pid")
  if judges_times; then alone=$(operations); fi
  forget_peak "$pid"
  before=$(peak_kb "$pid")
  coproc CROWD { exec "$lib/crowd.py" "$@"; }
  local crowd_pid=$CROWD_PID
  read -r -t 60 there <&"${CROWD[0]}" || fail "$name: the crowd does not stand"
  expect_equal "$there" there
  # It first makes about 1 MB of answers for each client that does not read, which takes long on a busy machine.
  eventually 90 at_rest "$pid"
  # A stall of the machine or its disk spoils one short sample. A server that suffers from the crowd spoils them all.
  for _ in 1 2 3; do
    crowded=$(operations)
    if ! judges_times || [ $((100 * crowded / alone)) -ge 80 ]; then break; fi
  done
  tusk dfs -D dfs.client.read.shortcircuit=false -cat /file | cmp - "$scratch/file" || fail "$name: a file reads wrong"
  local grown=$((($(peak_kb "$pid") - before) / 1024))
  eval "exec ${CROWD[1]}>&-"
  local closed
  read -r -t 60 closed <&"${CROWD[0]}" || fail "$name: the crowd does not end"
  wait "$crowd_pid" || fail "$name: the crowd failed"
  echo "$name: $grown MB more memory at most, $crowded calls of others; $closed"
  [ "$crowded" -gt 0 ] || fail "$name: others are not served"
  compares_figures || return 0
  [ "$grown" -le "$limit_mb" ] || fail "$name: $grown MB more memory, at most $limit_mb are right"
  judges_times || return 0
  again=$(operations)
  [ "$again" -gt "$alone" ] || alone=$again  # the machine itself may have become slower
  share=$((100 * crowded / alone))
  # 80 % is what we promise; a test machine does other things too.
  [ "$share" -ge 60 ] || fail "$name: others are served at $share % of their rate"
}

namenode=$(pid_of namenode)
datanode=$(pid_of datanode-1)
crowd "NameNode RPC, $idle idle" "$namenode" $((idle / 50 + 20)) idle-rpc 127.0.0.1 "$namenode_rpc" "$idle"
crowd "NameNode RPC, $unread that never read" "$namenode" 300 unread 127.0.0.1 "$namenode_rpc" $unread /many
crowd "NameNode RPC, 200 oversized frames" "$namenode" 40 huge 127.0.0.1 "$namenode_rpc" 200
crowd "NameNode HTTP, $idle idle" "$namenode" $((idle / 50 + 20)) idle 127.0.0.1 "$(port_of dfs.namenode.http-address)" "$idle"
datanode_port=$(tr "\0" "\n" <"/proc/$datanode/cmdline" | sed -n "s/^dfs.datanode.address=.*://p")
crowd "DataNode, $idle idle" "$datanode" $((idle / 50 + 20)) idle 127.0.10.1 "$datanode_port" "$idle"
