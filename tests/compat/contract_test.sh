#!/usr/bin/env bash
# contract_test.sh [--hadoop] [SCHEME [PATTERN]]: Hadoop's own file system contract tests, over hdfs:// and webhdfs://.
# Each must pass, unless contract/not_on_hadoop.txt says that it fails or is skipped on Hadoop too. --hadoop runs them on
# Hadoop's daemons and prints the lines for that file. PATTERN chooses classes. TUSK_KEEP=1 keeps stack traces and times.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
here=$(cd "$(dirname "$0")/contract" && pwd)
[ $# -gt 0 ] || only_deep
need_java_server
[ -e "$compat_cache/contract/complete" ] ||
  skip_unless_required "Hadoop's tests are not installed (tests/compat/install.sh fetches them)"
on_hadoop=no
if [ "${1:-}" = --hadoop ]; then on_hadoop=yes; shift; fi

classes() {  # SCHEME
  printf '%s\n' fs.contract.hdfs.TestHDFSContract{Append,BulkDelete,Concat,Create,Delete,GetFileStatus,Mkdir,Open} \
    fs.contract.hdfs.TestHDFSContract{Rename,RootDirectory,Seek,SetTimes,VectoredRead}
  if [ "$1" = hdfs ]; then
    # Java's WebHDFS client has no leases, safe mode, multipart uploads, path handles or unbuffering.
    printf '%s\n' fs.contract.hdfs.TestHDFSContract{LeaseRecovery,MultipartUploader,PathHandle,SafeMode,Unbuffer} \
      hdfs.TestHDFSFileSystemContract fs.TestHDFSFileContextMainOperations fs.TestFcHdfs{CreateMkdir,Permission,SetUMask}
  else
    printf '%s\n' hdfs.web.Test{WebHdfsFileSystemContract,FSMainOperationsWebHdfs} fs.TestWebHdfsFileContextMainOperations
  fi
}

# The tests write blocks of 1 KiB and less, thousands of them. Our DataNodes would sync each, which Hadoop's do not.
settings=(dfs.namenode.fs-limits.min-block-size=0 dfs.heartbeat.interval=1s dfs.datanode.synconclose=false)
if [ $on_hadoop = yes ]; then
  start_stock_cluster 3 "${settings[@]}"
else
  # The DataNodes have one host name, as Hadoop's do here: a test compares the hosts of two shuffled answers in order.
  start_cluster --workers 1 -D "${settings[0]}" -D "${settings[1]}" -D "${settings[2]}" -D dfs.replication=3 -D tusk.domain.socket.path=
  base=$(free_base_port)
  for port in $base $((base + 4)); do
    tusk datanode -D dfs.datanode.hostname=127.0.10.1 -D "dfs.datanode.data.dir=$scratch/data$port" \
      -D "dfs.datanode.address=127.0.10.1:$port" -D "dfs.datanode.ipc.address=127.0.10.1:$((port + 1))" \
      -D "dfs.datanode.http.address=127.0.10.1:$((port + 2))" -D "tusk.datanode.link.address=127.0.10.1:$((port + 3))" \
      >"$cluster/logs/datanode-$port.log" 2>&1 &
    stock_pids+=($!)
    disown $!
  done
  all_are_live() { hdfs dfsadmin -report | grep 'Live datanodes (3)'; }
  eventually 30 all_are_live
fi

cd "$scratch" || exit
class_path=$scratch/classes:$HADOOP_CONF_DIR:$compat_log4j$(printf ':%s' "$compat_cache"/{server,contract}/*.jar)
java "${java_options[@]}" com.sun.tools.javac.Main -proc:none -cp "$class_path" -d classes "$here"/*.java
for scheme in ${1:-hdfs webhdfs}; do
  mapfile -t chosen < <(classes "$scheme" | grep -E "${2:-.}")
  java "${java_options[@]}" -ea -Dscheme="$scheme" -cp "$class_path" RunContract "${chosen[@]}" >>results 2>"$scheme.log" ||
    { tail -n 30 "$scheme.log"; fail "the tests over $scheme:// did not come to their end"; }
done

cut -f 1 results | sort | uniq -c | xargs >&2
grep -q ^passed results || fail "no test passed"
if [ $on_hadoop = yes ]; then
  grep -v ^passed results | cut -f 1,2 | sort
  exit
fi
unexpected=$(awk -F '\t' 'NR == FNR { excused[$2]; next } $1 != "passed" && !($2 in excused)' "$here/not_on_hadoop.txt" results)
[ -z "$unexpected" ] || fail "these pass on Hadoop:"$'\n'"$(cut -c 1-400 <<<"$unexpected")"
