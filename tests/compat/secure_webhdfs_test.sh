#!/usr/bin/env bash
# curl, PyPI's hdfs, fsspec and Hadoop's shell use WebHDFS with a token, over TLS, beside a standby NameNode.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
only_deep
need_python_clients
need_java_client
start_cluster --encrypt --ha --workers 1 -D dfs.replication=1
hdfs dfs -mkdir /alice
hdfs dfs -chown alice /alice
tusk token issue alice "$scratch/alice" >/dev/null
export HADOOP_TOKEN_FILE_LOCATION=$scratch/alice HADOOP_USER_NAME=alice no_proxy='*'
export CURL_CA_BUNDLE=$HADOOP_CONF_DIR/ca.pem REQUESTS_CA_BUNDLE=$HADOOP_CONF_DIR/ca.pem
for id in nn1 nn2; do
  address=$(conf_value dfs.namenode.http-address.ns1.$id)
  if curl -fs "https://$address/isActive" >/dev/null; then active=$address; else standby=$address; fi
done

ask() { tusk token print | sed 's/^/Authorization: Bearer /' | curl -sS -L -H @- "$@"; }
echo curl >"$scratch/data"
expect_equal "$(ask -T "$scratch/data" -w '%{http_code}' "https://$active/webhdfs/v1/alice/curl?op=CREATE")" 201
expect_contains "$(ask "https://$standby/webhdfs/v1/alice?op=LISTSTATUS")" StandbyException
expect_contains "$(curl -sS "http://$active/")" "use https://"

TOKEN=$(tusk token print) "$compat_cache/venv/bin/python" - "$active" "$standby" <<'PYTHON'
import os, sys
import fsspec, hdfs

active, standby = sys.argv[1:]
client = hdfs.TokenClient(f"https://{standby};https://{active}", os.environ["TOKEN"])
client.write("/alice/hdfs", b"hdfs\n")
with client.read("/alice/curl") as file:
    assert file.read() == b"curl\n"

host, port = active.split(":")
files = fsspec.filesystem("webhdfs", host=host, port=int(port), token=os.environ["TOKEN"], use_https=True)
files.pipe("/alice/fsspec", b"fsspec\n")
assert files.cat("/alice/hdfs") == b"hdfs\n"
assert files.info("/alice/fsspec")["owner"] == "alice"
PYTHON

keytool -importcert -noprompt -file "$CURL_CA_BUNDLE" -keystore "$scratch/trust.jks" -storepass public
java_options+=("-Djavax.net.ssl.trustStore=$scratch/trust.jks" -Djavax.net.ssl.trustStorePassword=public)
hadoop_fs -cp "swebhdfs://$active/alice/fsspec" "swebhdfs://$active/alice/java"
expect_equal "$(hdfs dfs -cat swebhdfs://ns1/alice/java)" fsspec
