# shellcheck shell=bash
# Sourced after cluster.sh by tests of DataFrames and SQL. They run in $scratch, and skip without the packages.
sources=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
unset PYSPARK_PYTHON PYSPARK_DRIVER_PYTHON TUSK_CONF_DIR
export HADOOP_CONF_DIR=$scratch  # Until start_cluster there is no cluster, whatever this machine has.
export TUSK_SQL_PACKAGES=${TUSK_SQL_PACKAGES:-$sources/build/sql-packages}  # ./check installs them there.
cd "$scratch" || exit

missing=$(python3 -c 'import runpy, sys; print(runpy.run_path(sys.argv[1])["problem"]())' \
  "$sources/python/tusk/_tables/requirements.py")
[ -z "$missing" ] || skip_unless_required "$missing"

# Prints the blocks in a language of the Markdown on the standard input.
blocks() {  # LANGUAGE
  awk -v fence='```'"$1" '/^```/ { inside = ($0 == fence); next } inside'
}

# Runs the Python blocks of a page as one program, and compares what it prints with the page's text blocks. Plans are
# left out, since their operators differ between engines; $scratch/printed keeps them.
run_page() {  # PAGE COMMAND...
  blocks python <"$1" >"$scratch/page.py"
  "${@:2}" "$scratch/page.py" >"$scratch/printed"
  sed '/^== Physical Plan ==$/,/^$/d; /^$/d' "$scratch/printed" | diff <(blocks text <"$1") - ||
    fail "$1 says otherwise"
}

tutorial=$sources/docs/tables.md
blocks csv <"$tutorial" >sales.csv
