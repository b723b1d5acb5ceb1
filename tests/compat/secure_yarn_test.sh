#!/usr/bin/env bash
# Stock MapReduce and Spark with a token file, on an encrypted cluster. The argument --secure leaves encryption out.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
only_deep
. "$(dirname "$0")/engines.sh"
. "$(dirname "$0")/mapreduce.sh"
need_python_clients
one_machine "${1:---encrypt}" -D tusk.security.trust-all-users=true
user tusk token issue alice alice.token
user hdfs dfs -mkdir -p /user/alice
user hdfs dfs -chown alice /user/alice
export HADOOP_USER_NAME=alice HADOOP_TOKEN_FILE_LOCATION=$scratch/alice.token
echo 'one two one' | user hdfs dfs -put - words

step MapReduce
submit hadoop jar "$share"/mapreduce/hadoop-mapreduce-examples-*.jar wordcount "${small[@]}" -D mapreduce.job.reduces=1 words counts
expect_equal "$(user hdfs dfs -cat 'counts/part-*' | xargs)" "one 2 two 1"

step Spark
SPARK_HOME=$installed/$(cd "$compat_cache" && echo venv/lib/*/site-packages/pyspark)
export SPARK_HOME PYSPARK_PYTHON=$installed/venv/bin/python SPARK_SUBMIT_OPTS=$small_jvm SPARK_LAUNCHER_OPTS=$small_jvm
printf '%s\n' spark.{driver,executor}.{memory=512m,"extraJavaOptions=$small_jvm"} spark.executor.instances=1 \
  spark.{authenticate,network.crypto.enabled}=true spark.yarn.maxAppAttempts=1 spark.yarn.am.waitTime=600s \
  "spark.yarn.jars=local:$SPARK_HOME/jars/*" >"$scratch/spark.conf"
cat >"$scratch/unique.py" <<'END'
from pyspark import SparkContext
SparkContext().textFile("words").flatMap(str.split).distinct(1).saveAsTextFile("unique")
END
submit "$SPARK_HOME/bin/spark-submit" --master yarn --deploy-mode cluster --properties-file spark.conf unique.py
expect_equal "$(user hdfs dfs -cat 'unique/part-*' | sort | xargs)" "one two"
