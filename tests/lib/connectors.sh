# shellcheck shell=bash
# Sourced after tables.sh by tests that start servers of tests/connectors/servers.
. "$sources/tests/compat/stock.sh"
[ -e "$compat_cache/servers/complete" ] || skip_unless_required "no servers for connectors: run tests/compat/install.sh"
export PYTHONPATH=$sources/tests/connectors
# No test may find the cloud account of whoever runs it.
unset "${!AWS_@}"
export AWS_EC2_METADATA_DISABLED=true AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_CONFIG_FILE=/dev/null

# Gives `stock_spark` the JDBC drivers, hadoop-aws, Kafka and Avro.
use_spark_connectors() {
  "$sources/tests/compat/install.sh" connectors
  export SPARK_DIST_CLASSPATH="$compat_cache/spark-connectors/*"
}
