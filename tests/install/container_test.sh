#!/usr/bin/env bash
# The Dockerfile's image, built and run by buildah over a bare Debian 13. From outside the container, the cluster's
# files come through one port and both ports want the token. A second container finds the first one's data.
# TIMEOUT: 240 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/packages.sh"
needs_deep_and_root
build_image

# The container has a network of its own, with an address that is not loopback.
network=${scratch##*/}
address=192.0.2.2
ip netns add "$network"
remove_network() { ip netns pids "$network" | xargs -r kill -9; ip netns delete "$network"; }
at_finish+=(remove_network)
ip -n "$network" link set lo up
ip -n "$network" address add $address dev lo
install -d -o 1000 -g 1000 "$scratch/volume"

run() { nsenter --net="/run/netns/$network" "${buildah[@]}" run --volume "$scratch/volume:/data" "$container" -- "$@"; }
get() { nsenter --net="/run/netns/$network" curl --noproxy '*' -fsSL "http://$address:$1" "${@:2}"; }
token() { sed -n 's/^JupyterLab: .*token=//p' "$scratch/log"; }
start_container() {
  container=$("${buildah[@]}" from --pull-never tusk)
  "${buildah[@]}" config --volume /data- "$container"  # buildah would prefer a volume of its own to ours.
  run sh -c 'echo $$ >pid; exec tini -s -- bash /usr/local/bin/start-tusk' >"$scratch/log" 2>&1 &
  main=$!
  (eventually 120 get 8888/api) || fail "$(cat "$scratch/log")"
}
stop_container() {
  kill "$(cat "$scratch/volume/pid")"
  wait $main || fail "$(cat "$scratch/log")"
  expect_failure run hdfs dfs -D ipc.client.connect.max.retries=0 -ls /
}

start_container
expect_failure get 8888/api/contents
expect_contains "$failure" 403
eventually 10 grep -q token= "$scratch/log"
expect_contains "$(get "8888/api/contents?token=$(token)")" tables.ipynb
cell='spark.sql("SELECT sum(id) FROM range(10)").write.csv("sum")
!hdfs dfs -mv sum/part-* result'
run python3 -c 'import sys, nbformat
nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(sys.argv[1])]), "sum.ipynb")' "$cell"
quietly run jupyter execute --kernel_name=tusk sum.ipynb
stop_container

start_container
result='18088/daemon/namenode/webhdfs/v1/user/student/result?op=OPEN'
expect_failure get "$result"
expect_contains "$failure" 403
expect_equal "$(get "$result" -H "Authorization: token $(token)")" 45
expect_failure get 9870/
stop_container
