# shellcheck shell=bash
# Sourced after engines.sh: a HADOOP_HOME with Hadoop's MapReduce and tools, and in $small the options of a small job.
command -v java >/dev/null && [ -e "$compat_cache/mapreduce/complete" ] ||
  skip_unless_required "Hadoop's MapReduce is not installed (tests/compat/install.sh fetches it)"

# Maven's jars, in the folders in which a release has them.
export HADOOP_HOME=$scratch/hadoop HADOOP_CLIENT_OPTS="-Xmx256m $small_jvm"
share=$HADOOP_HOME/share/hadoop
mkdir -p "$share"/{common/lib,hdfs,yarn,mapreduce,tools/lib} "$HADOOP_HOME/etc/hadoop"
sed s/=WARN/=INFO/ "$compat_log4j/log4j.properties" >"$HADOOP_HOME/etc/hadoop/log4j.properties"
for jar in "$compat_cache"/mapreduce/*.jar; do
  jar=${jar##*/}
  case $jar in
    hadoop-distcp-* | hadoop-streaming-*) folder=tools/lib ;;
    hadoop-common-* | hadoop-hdfs-* | hadoop-yarn-* | hadoop-mapreduce-*) folder=$(cut -d - -f 2 <<<"$jar") ;;
    *) folder=common/lib ;;
  esac
  ln -s "$installed/mapreduce/$jar" "$share/$folder"
done

site_file {yarn.app.mapreduce.am.command-opts,mapreduce.{map,reduce}.java.opts}="-Xmx256m $small_jvm" \
  yarn.app.mapreduce.am.resource.mb=1024 mapreduce.task.io.sort.mb=8 mapreduce.{map,reduce}.speculative=false \
  mapreduce.{map,reduce}.maxattempts=1 mapreduce.am.max-attempts=1 mapreduce.job.reduces=2 \
  {yarn.app.mapreduce.am.scheduler.heartbeat.interval-ms,mapreduce.client.progressmonitor.pollinterval}=200 >"$scratch/small.xml"
small=(-conf small.xml)
