#!/usr/bin/env bash
# One DAG of stock Airflow: its WebHDFS sensor waits for a file, and spark-submit then sums that file on our YARN.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
only_deep
. "$(dirname "$0")/engines.sh"
need_python_clients
need_java_client
"$sources/tests/compat/install.sh" airflow
one_machine

SPARK_HOME=$installed/$(cd "$compat_cache" && echo venv/lib/*/site-packages/pyspark)
export SPARK_HOME SPARK_CONF_DIR=$scratch/spark PYSPARK_PYTHON=$installed/venv/bin/python PATH=$SPARK_HOME/bin:$PATH
mkdir "$SPARK_CONF_DIR"
printf '%s\n' spark.{driver,executor,yarn.am}.{memory=512m,"extraJavaOptions=$small_jvm"} spark.executor.instances=1 \
  "spark.yarn.jars=local:$SPARK_HOME/jars/*" >"$SPARK_CONF_DIR/spark-defaults.conf"

export AIRFLOW_HOME=$scratch/airflow AIRFLOW__CORE__LOAD_EXAMPLES=False PYTHONUNBUFFERED=1
export AIRFLOW_CONN_WEBHDFS_DEFAULT=webhdfs://root@localhost:9870 AIRFLOW_CONN_SPARK_DEFAULT='{"conn_type": "spark", "host": "yarn"}'
mkdir -p "$AIRFLOW_HOME/dags"
cp "$sources"/tests/compat/airflow/*.py "$AIRFLOW_HOME/dags"
echo sum_sales.py >"$AIRFLOW_HOME/dags/.airflowignore"
log=$scratch/airflow.log
airflow() { user "$compat_cache/airflow/bin/airflow" "$@" 2>>"$log" || { tail -n 60 "$log" >&2; fail "airflow $*"; }; }

step "Airflow's database"
airflow db migrate >>"$log"
user hdfs dfs -mkdir /sales
airflow dags test daily_sales >>"$log" &
run=$!

step "the sensor waits"
has_asked_thrice() { [ "$(grep -c 'Poking for file /sales/today.csv' "$log")" -ge 3 ] || ! alive $run; }
eventually 300 has_asked_thrice
alive $run || fail "the DAG has ended before its file came"
expect_contains "$(user yarn application -list -appStates ALL)" "):0"

step "the file comes"
seq 100000 | awk '{print "city" $1 % 7 "," $1 % 1000}' >"$scratch/today.csv"
user hdfs dfs -put today.csv /sales
wait $run
expect_equal "$(user hdfs dfs -cat '/sales/totals/part-*' | sort)" \
  "$(awk -F , '{sum[$1] += $2} END {for (city in sum) print city "," sum[city]}' "$scratch/today.csv" | sort)"
expect_contains "$(user yarn application -status "$(last_application)")" "Final-State : SUCCEEDED"
expect_contains "$(airflow dags list-runs daily_sales -o json)" '"state": "success"'
step "done"
