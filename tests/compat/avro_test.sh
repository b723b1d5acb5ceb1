#!/usr/bin/env bash
# -text shows Avro files that Java wrote exactly as Hadoop's shell does.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
need_java_server
site_file >"$scratch/core-site.xml"
export HADOOP_CONF_DIR=$scratch
in_java() { java "${java_options[@]}" -cp "$scratch:$compat_log4j:$compat_cache/server/*" "$@"; }

in_java "$(dirname "$0")/AvroFiles.java" "$scratch" null deflate snappy bzip2
in_java org.apache.hadoop.fs.FsShell -text "file://$scratch/*.avro" >"$scratch/theirs"
expect_equal "$(wc -l <"$scratch/theirs")" 400 "the lines of Hadoop's shell"
hdfs dfs -text "file://$scratch/*.avro" | diff "$scratch/theirs" - || fail "-text shows other lines than Hadoop's"
