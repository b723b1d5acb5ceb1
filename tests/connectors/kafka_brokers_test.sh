#!/usr/bin/env bash
# Kafka with logins, TLS and missing rights; without transactions; compacted, stalled and down.
# TIMEOUT: 900 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../compat/stock.sh"
only_deep
. "$(dirname "$0")/../lib/tables.sh"
. "$sources/tests/lib/connectors.sh"
submit_on_path "$sources/tests/connectors/kafka_brokers.py" "$@"
