#!/usr/bin/env bash
# The commands of docs/pipeline.md print what it says. Those of Airflow run only with TUSK_DEEP.
# TIMEOUT: 300 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/tables.sh"
. "$sources/tests/lib/connectors.sh"
if deep; then
  "$sources/tests/compat/install.sh" airflow
  cp "$sources/docs/pipeline.md" page.md
  python3 -m venv --without-pip venv
  PATH=$PWD/venv/bin:$PATH:$compat_cache/airflow/bin
  tusk install pyspark
else
  sed '/^## Every night/,$d' "$sources/docs/pipeline.md" >page.md
fi
start_cluster --workers 2 -D dfs.replication=1
cp -r "$sources/examples/pipeline/." .
blocks sh <page.md >page.sh
python3 "$sources/tests/connectors/with_servers.py" bash -euo pipefail page.sh >printed
expect_printed page.md printed
