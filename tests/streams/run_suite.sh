#!/usr/bin/env bash
# run_suite.sh FILE [ARGUMENT]...: runs one suite of this folder, on the path that TUSK_TABLES_PATH names.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/tables.sh"
submit_on_path "$sources/tests/streams/$1" "${@:2}"
