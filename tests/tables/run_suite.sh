#!/usr/bin/env bash
# run_suite.sh FILE: runs one suite of this folder on two local cores.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/tables.sh"
report=()
if [ "$1" = docstrings.py ]; then report=("$scratch/docstrings.txt"); fi
tusk submit --master 'local[2]' "$sources/tests/tables/$1" "${report[@]}"
