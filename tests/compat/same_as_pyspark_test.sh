#!/usr/bin/env bash
# One program prints the same on stock PySpark and on Tusk, signatures included, and each reads the other's files.
# The example notebook runs from top to bottom in our kernel, beside an installed PySpark.
. "$(dirname "$0")/../lib/cluster.sh"
. "$(dirname "$0")/../lib/python.sh"
. "$(dirname "$0")/stock.sh"
need_python_clients
command -v java >/dev/null || skip_unless_required "there is no java"
PATH=$compat_cache/venv/bin:$PATH
program=$sources/tests/compat/same_as_pyspark.py
cd "$scratch" || exit

tusk submit "$program" ours ours >/dev/null
PYSPARK_SUBMIT_ARGS="--conf spark.ui.showConsoleProgress=false pyspark-shell" \
  SPARK_LOCAL_IP=127.0.0.1 SPARK_SUBMIT_OPTS="${java_options[*]}" python "$program" theirs ours >expected
tusk submit "$program" ours theirs | diff expected -

# Jupyter sends output at intervals, so even one line may be stored in pieces.
printed_by() {  # NOTEBOOK
  python - "$1" <<'END'
import nbformat, sys
for cell in nbformat.read(sys.argv[1], 4).cells:
    print("".join(output.text for output in cell.get("outputs", ()) if output.get("name") == "stdout"))
END
}

export JUPYTER_DATA_DIR=$scratch/jupyter IPYTHONDIR=$scratch/ipython
tusk kernel install --master 'local[2]'
cp "$sources/examples/python/disk_and_memory.ipynb" notebook.ipynb
jupyter-execute --inplace notebook.ipynb
expect_contains "$(printed_by notebook.ipynb)" "disk: the ranks add up to 20000"
expect_contains "$(cat notebook.ipynb)" "shuffled through disk"

# A notebook finds `sc` ready, in our kernel and in a Jupyter that `tusk pyspark` has started. It may still make its own.
run_cells() {  # COMMAND...
  python - <<'END'
import nbformat.v4 as v4, nbformat
cells = [
    "print(sc.range(5).sum(), spark.sparkContext.appName, type(sc))",
    "own = SparkContext('local[3]'); print(own.master, sc.master)",
    "sc.range(1).map(lambda n: 1 / n).count()",
]
nbformat.write(v4.new_notebook(cells=list(map(v4.new_code_cell, cells))), "cells.ipynb")
END
  "$@"
  expect_contains "$(printed_by cells.ipynb)" "10 \$HOME {prefix} <class 'pyspark.core.context.SparkContext'>"
  expect_contains "$(printed_by cells.ipynb)" "local[3] local[3]"
  expect_contains "$(cat cells.ipynb)" "ZeroDivisionError"
  expect_equal "$(grep -c '_driver/' cells.ipynb || true)" 0 "frames of ours"
}
tusk kernel install --master local --name '$HOME {prefix}'
run_cells jupyter-execute --inplace --allow-errors --kernel_name=tusk cells.ipynb
run_cells env PYSPARK_DRIVER_PYTHON=jupyter PYSPARK_DRIVER_PYTHON_OPTS="execute --inplace --allow-errors cells.ipynb" \
  tusk pyspark --master local --name '$HOME {prefix}'
