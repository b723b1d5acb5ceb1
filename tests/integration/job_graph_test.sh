#!/bin/bash
# The graph on a job's page names the operators of each kind of program as it was written, and the
# page of a failed job leads to a log that tells why.
# TIMEOUT: 120 s
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/python.sh"

page=$scratch/page.html
save=(-D "tusk.job.page.file=$page")

# Prints a line for each action and card of the graph, without figures and without C++ line numbers.
graph() {
  sed -n '/^<div class="graph">/,/^<\/div>/p' "$page" | tr -d '\n' |
    sed -E 's/<h3|<div class="stage"/\n&/g; s/<span class="facts[^>]*>([^<]|<span[^>]*>[^<]*<\/span>|<b [^>]*>[^<]*<\/b>)*<\/span>//g' |
    sed -E 's/<span class="whole">[^<]*//g; s/<\/li><li class="branch">/ + /g; s/<\/li><li/ > <li/g; s/<[^>]*>//g; s/\.cc:[0-9]+/.cc/g; s/ +/ /g; s/ $//; /^$/d'
}

start_cluster --workers 1
printf '1 2\n2 1\n' | tusk dfs -put - /links

tusk job run "${save[@]}" pagerank /links /ranks 20 2>/dev/null
expect_equal "$(graph | sed 's/ page_rank.cc//g')" "Action 1: SaveAsTextFile at
Stage 1 TextFile /links > Filter > Map > shuffle
Stage 2 GroupByKey > Cache cached > MapValues > Join > FlatMap > shuffle
Stages 3–21 ×19 Cache from the cache + ReduceByKey > MapValues > Join > FlatMap > shuffle
Stage 22 ReduceByKey > MapValues"

# An operator that is made of others goes by its own name.
tusk job run "${save[@]}" skew 1000 2 >/dev/null 2>&1
expect_contains "$(graph)" "SaltedJoin skew.cc > shuffle"
[[ $(graph) != *CopyForSalts* ]] || fail "a part of SaltedJoin is shown: $(graph)"

tusk job run "${save[@]}" wordcount /links /counts 2>/dev/null
expect_equal "$(graph)" "Job 1: word count
Stage 1 TextInput > Mapper: SplitIntoWords > Combiner: Sum > shuffle
Stage 2 Reducer: Sum"

cat >"$scratch/p.py" <<'END'
from pyspark import SparkContext
with SparkContext() as sc:
    pairs = sc.textFile("/links").map(str.split).map(tuple).cache()
    pairs.reduceByKey(max).filter(bool).collect()
    for _ in range(3):
        pairs.keys().count()
END
tusk submit --master yarn --conf "tusk.job.page.file=$page" "$scratch/p.py"
expect_equal "$(graph)" "Action 1: collect at p.py:4
Stage 1 textFile p.py:3 > map p.py:3 > map p.py:3 cached > reduceByKey p.py:4 > shuffle
Stage 2 reduceByKey p.py:4 > filter p.py:4
Actions 2–4 ×3 count at p.py:6
Stages 3–5 ×3 map p.py:3 from the cache > keys p.py:6 > count p.py:6"

expect_failure mapred streaming "${save[@]}" -input /links -output /never -mapper cat -reducer 'ls /no-such-file'
expect_equal "$(graph)" "Job 1: streamjob
Stage 1 Mapper: cat > shuffle
Stage 2 Reducer: ls /no-such-file"
url=$(sed -n '/id="failure"/,/<\/div>/s/.*href="\([^"]*\)".*/\1/p' "$page")
log=$(python3 -c 'import sys, urllib.request as u
print(u.build_opener(u.ProxyHandler({})).open(sys.argv[1], timeout=60).read().decode())' "$url")
expect_contains "$log" "stage 2 partition 0 attempt 3 failed: "
expect_contains "$log" /no-such-file
