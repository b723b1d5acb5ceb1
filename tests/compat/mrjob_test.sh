#!/usr/bin/env bash
# mrjob's own example programs, unmodified, give with -r hadoop what they give without a cluster.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/stock.sh"
need_python_clients
PATH=$compat_cache/venv/bin:$PATH
examples=$(python3 -c 'import mrjob.examples as e; print(e.__path__[0])') ||
  skip_unless_required "mrjob is not installed (tests/compat/install.sh fetches it)"
start_cluster --workers 2 -D dfs.replication=1
cd "$scratch" || exit
export TMPDIR=$scratch
poems=("$examples"/docs-to-classify/{happiness-milne,to_a_historian-whitman}.txt)

# Takes out what differs on Hadoop too: a file's folder, the tab behind a line without a value, and what
# depends on the order of a key's values (the order in a dictionary, the last digits of a sum).
comparable() {
  python3 -c '
import json, re, sys
for line in sys.stdin:
    key, _, value = line.rstrip("\n").partition("\t")
    if value.startswith("{"):
        value = json.dumps(json.loads(value, parse_float=lambda text: round(float(text), 8)), sort_keys=True)
    print(re.sub("(file|hdfs):.*/", "", key), value)'
}
# run RUNNER PROGRAM ARGUMENT...: the sorted output goes to the file RUNNER, and the log to RUNNER.log.
run() {
  python3 "$examples/$2.py" --no-conf -r "$1" "${@:3}" 2>"$1.log" | comparable | LC_ALL=C sort >"$1"
}
# compare RUNNER PROGRAM ARGUMENT...
compare() {
  local runner
  for runner in "$1" hadoop; do
    run "$runner" "${@:2}" || { cat "$runner.log"; fail "$2 with -r $runner"; }
  done
  [ -s hadoop ] || fail "$2 gives nothing"
  diff "$1" hadoop || fail "$2 gives something else with -r hadoop"
}

compare inline mr_most_used_word "${poems[@]}"  # It has two steps, a combiner and a file of its own.
compare inline mr_next_word_stats -D mapreduce.job.reduces=2 "${poems[@]}"  # It sorts values.
# mrjob has parsed the counters if it shows them in its own way.
grep -q "^[[:space:]]*Map input records=$(cat "${poems[@]}" | wc -l)$" hadoop.log && grep -q '^Counters: ' hadoop.log ||
  { cat hadoop.log; fail "mrjob finds no counters"; }
compare local mr_grep -e John "${poems[@]}"  # The inline runner cannot run commands.

if [ "${TUSK_DEEP:-0}" = 1 ]; then
  for program in mr_wc mr_word_freq_count mr_count_lines_right mr_count_lines_by_file; do
    compare inline $program "${poems[@]}"
  done
  compare inline mr_log_sampler --sample-size 1000 "${poems[@]}"
  compare local mr_words_containing_u_freq_count "${poems[@]}"
  compare inline mr_text_classifier "$examples"/docs-to-classify/t*  # Its mappers fetch whole files.
  if run hadoop mr_boom "${poems[0]}"; then fail "mr_boom succeeds"; fi
  expect_contains "$(cat hadoop.log)" "BOOM"
fi
