#!/usr/bin/env bash
# Stock Spark reads the messages that Tusk wrote, and the reverse. Keys get the same partitions, and batches the same offsets.
# TIMEOUT: 900 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../compat/stock.sh"
only_deep
. "$(dirname "$0")/../lib/tables.sh"
. "$sources/tests/lib/connectors.sh"
