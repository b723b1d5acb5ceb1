#!/usr/bin/env bash
# Stock Spark on our YARN: the programs of docs/spark.md print what the page says. The short variant runs them in
# client mode on one machine, and the first of them in cluster mode on hosts of their own. TUSK_DEEP=1 runs all in
# both modes on both clusters, and dynamic allocation.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
. "$(dirname "$0")/engines.sh"
need_python_clients
command -v java >/dev/null || skip_unless_required "there is no java"

SPARK_HOME=$installed/$(cd "$compat_cache" && echo venv/lib/*/site-packages/pyspark)
export SPARK_HOME SPARK_CONF_DIR=$scratch/spark PYSPARK_PYTHON=$installed/venv/bin/python
export SPARK_SUBMIT_OPTS=$small_jvm SPARK_LAUNCHER_OPTS=$small_jvm
mkdir "$SPARK_CONF_DIR"
cp "$sources/tests/compat/spark_checks.py" "$scratch"
spark_submit=("$SPARK_HOME/bin/spark-submit" --master yarn --py-files spark_checks.py)

# An executor asks for more than half of a worker, so two of them are on two workers.
configure() {  # [KEY=VALUE...]
  printf '%s\n' spark.{driver,executor,yarn.am}.{memory=512m,"extraJavaOptions=$small_jvm"} \
    spark.executor.memoryOverhead=1600m spark.driver.memoryOverhead=1g spark.executor.instances=1 \
    spark.yarn.maxAppAttempts=1 spark.yarn.report.interval=200ms spark.locality.wait=0 \
    spark.scheduler.maxRegisteredResourcesWaitingTime=300s "$@" >"$SPARK_CONF_DIR/spark-defaults.conf"
}
jars_in_place="spark.yarn.jars=local:$SPARK_HOME/jars/*"

# Prints the page's blocks in a language.
blocks() {  # LANGUAGE first|all
  awk -v fence='```'"$1" -v which="$2" '
    inside && /^```/ { inside = 0; if (which == "first") exit }
    inside
    $0 == fence { inside = 1 }' "$sources/docs/spark.md"
}

# Runs programs of the page, then a function of spark_checks.py for each CHECK.
course() {  # client|cluster first|all CHECK...
  local mode=$1 which=$2
  step "$*"
  shift 2
  user hdfs dfs -rm -r -f /course >/dev/null
  user hdfs dfs -mkdir /course
  blocks csv all | user hdfs dfs -put - /course/students.csv
  { echo 'import warnings; warnings.simplefilter("ignore"); print("BEGIN")'
    blocks python "$which"
    echo 'print("END"); import spark_checks'
    printf 'spark_checks.%s(spark.sparkContext)\n' "$@"; } >"$scratch/course.py"
  submit "${spark_submit[@]}" --deploy-mode "$mode" course.py
  local id
  id=$(last_application)
  grep -q "tracking URL: http://.*:8088/proxy/$id/" "$scratch/err"
  [ "$mode" = client ] || user yarn logs -applicationId "$id" -log_files stdout >"$scratch/out"
  expect_equal "$(sed '0,/^BEGIN$/d; /^END$/,$d; /^$/d' "$scratch/out")" "$(blocks text "$which")"
  expect_contains "$(user yarn logs -applicationId "$id")" "Finished task"
  eventually 60 workers_are_tidy
  expect_contains "$(user yarn application -status "$id")" "Final-State : SUCCEEDED"
}

external_shuffle_is_refused() {  # client|cluster
  step "$1 with the external shuffle service"
  expect_failure user "${spark_submit[@]}" --deploy-mode "$1" --conf spark.shuffle.service.enabled=true course.py
  expect_contains "$failure" "Set spark.shuffle.service.enabled=false"
}

# Python may be installed in a home folder that tusk-job cannot enter.
share_python() {
  local host program home=$scratch/python
  program=$(readlink -f "$compat_cache/venv/bin/python")
  mkdir "$home"
  for host in node1 node2 node3; do on $host mount --bind "${program%/bin/*}" "$home"; done
  PYSPARK_PYTHON=$scratch/python3
  install /dev/stdin "$PYSPARK_PYTHON" <<END
#!/bin/sh
LD_LIBRARY_PATH=$home/lib PYTHONPATH=\$PYTHONPATH:${SPARK_HOME%/*} exec $home/bin/${program##*/} "\$@"
END
}

one_machine
configure "$jars_in_place"
course client all proxy
if deep; then
  configure
  course cluster all proxy
  configure "$jars_in_place" \
    spark.dynamicAllocation.{enabled=true,maxExecutors=1,executorIdleTimeout=3s,shuffleTracking.timeout=3s}
  for mode in client cluster; do
    course $mode first dynamic_allocation
    external_shuffle_is_refused $mode
  done
fi

own_hosts
share_python
configure "$jars_in_place" spark.executor.instances=2
if deep; then
  for mode in client cluster; do course $mode all proxy shuffle_between_hosts; done
else
  course cluster first proxy shuffle_between_hosts
fi
step "done"
