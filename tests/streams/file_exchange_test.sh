#!/usr/bin/env bash
# Stock Spark reads the output of our stream by its compacted log, as a batch and as a stream, and we read its output.
# TIMEOUT: 300 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../compat/stock.sh"
only_deep
need_python_clients
. "$(dirname "$0")/../lib/tables.sh"
program=$sources/tests/streams/file_exchange.py

tusk submit --master 'local[2]' "$program" write ours
stock_spark "$program" read ours
stock_spark "$program" write theirs
tusk submit --master 'local[2]' "$program" read theirs
