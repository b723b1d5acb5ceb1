#!/usr/bin/env bash
# Sequence files that Java wrote are read by -text and by a job, and Java reads those that jobs wrote.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
need_python_clients
command -v java >/dev/null || skip_unless_required "there is no java"
start_cluster --workers 1 -D dfs.replication=1

# Spark brings Hadoop's jars together with the libraries that their codecs need.
jars=$(echo "$compat_cache"/venv/lib/python*/site-packages/pyspark/jars)
class_path=$(printf '%s:' "$jars"/{hadoop-client,slf4j-api,lz4,snappy}*.jar)$HADOOP_CONF_DIR:$scratch
java "${java_options[@]}" com.sun.tools.javac.Main -proc:none -cp "$class_path" -d "$scratch" "$(dirname "$0")/SequenceFiles.java"
cd "$scratch" || exit
in_java() { java "${java_options[@]}" -cp "$class_path" SequenceFiles "$@"; }
copy() { mapred streaming -numReduceTasks 0 "$@" >said 2>&1 || { cat said; fail "failed: $*"; }; }
codecs="Default Gzip BZip2 Lz4 Snappy"  # Hadoop's zstd needs its native library, which no jar brings.

in_java write /java $codecs >written
hdfs dfs -text '/java/*' | diff written - || fail "-text shows other records than Java wrote"
copy -D mapreduce.input.fileinputformat.split.maxsize=1500 -inputformat SequenceFileAsTextInputFormat -input /java -output /text
hdfs dfs -cat '/text/part-*' | diff written - || fail "a job reads other records than Java wrote"

# The large record takes several blocks of lz4 and snappy, and a sync mark follows it.
{ head -n 20 written; printf 'large\t%s\n' "$(seq -s , 60000)"; tail -n 20 written; } >records
hdfs dfs -put records /records
compress=mapreduce.output.fileoutputformat.compress
for codec in $codecs; do
  for type in NONE RECORD BLOCK; do
    [ $type != NONE ] || [ "$codec" = Default ] || continue
    copy -D $compress=true -D $compress.type=$type -D "$compress.codec=org.apache.hadoop.io.compress.${codec}Codec" \
      -D io.seqfile.compress.blocksize=200 -inputformat KeyValueTextInputFormat -outputformat SequenceFileOutputFormat \
      -input /records -output "/ours/$codec-$type"
    cat records >>expected
  done
done
in_java read '/ours/*/part-*' | cmp expected - || fail "Java reads other records than the jobs wrote"
