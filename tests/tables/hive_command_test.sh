#!/usr/bin/env bash
# `hive` keeps its tables in the DFS between runs and folders, and uses Hive's streams and exit codes.
# TIMEOUT: 120 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/tables.sh"
start_cluster --workers 1 -D dfs.replication=1
expect_contains "$(tusk hive --version)" "HiveQL"

cat >load.hql <<'END'
dfs -put sales.csv /sales.csv;
CREATE TEMPORARY TABLE raw (day date, shop int, item string, pieces int)
ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.OpenCSVSerde' TBLPROPERTIES ('skip.header.line.count'='1');
LOAD DATA INPATH '/sales.csv' INTO TABLE raw;
CREATE TABLE sales (pieces int) PARTITIONED BY (item string);
CREATE TEMPORARY TABLE packed STORED AS SEQUENCEFILE AS SELECT * FROM raw;
INSERT OVERWRITE TABLE sales PARTITION (item) SELECT pieces, item FROM packed;
dfs -cat /user/hive/warehouse/*/item=${hiveconf:item}/000000_0;
SHOW TABLES;
END
tusk hive -hiveconf item=soup -f load.hql >rows 2>messages || fail "$(cat messages)"
expect_equal "$(cat rows)" $'1\npacked\nraw\nsales'
expect_equal "$(grep -c 'not Apache Hive' messages) $(grep -cx OK messages)" "1 6"
expect_contains "$(tail -n 1 messages)" "seconds, Fetched: 3 row(s)"
expect_failure tusk dfs -ls /sales.csv

mkdir elsewhere
cd elsewhere || exit
script=$'SELECT item, sum(pieces) FROM sales GROUP BY item;\nSELECT * FROM raw; SELECT 1'
if tusk hive -S -e "$script" >rows 2>messages; then fail "a temporary table has outlived its session"; fi
expect_equal "$(cat rows)" $'cake\t3\nsoup\t1\ntea\t10'
expect_equal "$(wc -l <messages)" 1
expect_contains "$(cat messages)" "(statement at -e:2)"

echo "== locations in the cluster's own file system follow it to another port, and those of other clusters stay"
old=$(conf_value fs.defaultFS)
echo 7 | tusk dfs -put - /seven
expect_equal "$(tusk hive -S --master local -e 'dfs -cat /seven')" 7
tusk hive -S -e "CREATE DATABASE far LOCATION '/far'; CREATE TABLE far.t AS SELECT 5 n;
  CREATE EXTERNAL TABLE ext (n int) LOCATION '/ext'; dfs -cp /seven /ext;
  CREATE TABLE linked (n int) PARTITIONED BY (p int); ALTER TABLE linked ADD PARTITION (p=1) LOCATION '$old/ext'"
# As an earlier release wrote it, and as one that names another cluster.
catalog=/user/hive/warehouse/_catalog/default
tusk dfs -cat $catalog/ext.json >ext.json
sed 's|"tusk.fileSystem": "[^"]*"||' ext.json | tusk dfs -put - $catalog/released.json
other=${old}0
sed "s|$old/ext|$other/ext|" ext.json | tusk dfs -put - $catalog/foreign.json
tusk cluster stop --dir "$cluster" >/dev/null
tusk cluster start --dir "$cluster" --namenode-port "$((${old##*:} + 19))" >/dev/null
script="SELECT * FROM far.t; SELECT * FROM ext; SELECT * FROM linked;
  DROP TABLE released; CREATE EXTERNAL TABLE released (n int) LOCATION '/ext'; SELECT * FROM released"
expect_equal "$(tusk hive -S -e "$script" | xargs)" "5 7 7 1 7"
tusk hive -S -e "SHOW CREATE TABLE ext; SHOW CREATE TABLE foreign" >definitions
expect_contains "$(cat definitions)" "'$(conf_value fs.defaultFS)/ext'"
expect_contains "$(cat definitions)" "'$other/ext'"
expect_failure grep tusk.fileSystem definitions
