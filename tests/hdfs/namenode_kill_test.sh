#!/usr/bin/env bash
# kill -9 of the NameNode under 16 clients, inside checkpoints, inside writes of its log and at random
# moments: what was acknowledged is there, nothing by halves, a repeated call gets its first answer.
#
#   TUSK_KILLS   how many kills; otherwise 5, and 100 with TUSK_DEEP, in the deep check
# TIMEOUT: 600 s
. "$(dirname "$0")/../lib/cluster.sh"
injects_faults
deep=${TUSK_DEEP:+100}
# The bugs that the power-loss test plants are in no program that ships.
if grep -q 'planted\.' "$TUSK_BIN/tusk-namenode"; then fail "tusk-namenode contains planted bugs"; fi
# The clients expect an empty namespace.
new_cluster() {
  [ -z "${cluster:-}" ] || tusk cluster stop --dir "$cluster" >/dev/null
  start_cluster --workers 1 -D dfs.replication=1 -D dfs.namenode.checkpoint.period=1s
  kill_hard "$(pid_of namenode)"
}
new_cluster

kills() {  # PROGRAM KILLS
  "$TUSK_BIN/../tests/namenode_kills" --namenode "$1" --conf "$HADOOP_CONF_DIR" \
    --log "$scratch/namenode.log" --kills "$2" >"$scratch/kills.log" 2>"$scratch/kills.err"
}
kills "$TUSK_BIN/tusk-namenode" "${TUSK_KILLS:-${deep:-5}}" ||
  { tail -n 30 "$scratch/namenode.log"; cat "$scratch/kills.log"; fail "an acknowledged operation is missing"; }
cat "$scratch/kills.log"

# With two name directories, either may be lost at each kill, unless it was still being filled.
new_cluster
cat >"$scratch/mirrored" <<END
#!/usr/bin/env bash
dirs=("$cluster/namenode" "$scratch/mirror")
if cmp -s "\${dirs[0]}/history" "\${dirs[1]}/history"; then rm -r "\${dirs[RANDOM % 2]}"; fi
exec "$TUSK_BIN/tusk-namenode" -D "dfs.namenode.edits.dir=\${dirs[1]}" "\$@"
END
chmod +x "$scratch/mirrored"
kills "$scratch/mirrored" "${TUSK_KILLS:-${deep:-3}}" ||
  { tail -n 30 "$scratch/namenode.log"; cat "$scratch/kills.log"; fail "an operation is missing in one name directory"; }
cat "$scratch/kills.log"

# The clients would notice: a NameNode that finds the end of its log cut off. Behind the last frame
# there are zeros, which nobody misses.
if [ -n "$deep" ]; then
  new_cluster
  cat >"$scratch/forgetful" <<END
#!/usr/bin/env bash
newest=\$(ls "$(conf_value dfs.namenode.name.dir | sed 's|^file://||')"/current/edits/edits_* | tail -n 1)
last=\$(LC_ALL=C grep -abo TkFr "\$newest" | tail -n 1 | cut -d : -f 1)
[ "\${last:-0}" -lt 4000 ] || truncate -s "\$((last - 3000))" "\$newest"
exec "$TUSK_BIN/tusk-namenode" "\$@"
END
  chmod +x "$scratch/forgetful"
  if kills "$scratch/forgetful" 3; then cat "$scratch/kills.log"; fail "lost edits were not noticed"; fi
  grep -m 1 LOSS "$scratch/kills.log"
fi
