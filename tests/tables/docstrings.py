"""Runs the examples in the docstrings of the client's pyspark.sql. Usage: docstrings.py REPORT [PATTERN]

A docstring passes, is refused, or differs. It fails if one differs that docstrings_known.txt does not explain, if
the refused ones are not those of docstrings_refused.txt, and at any internal error.
"""

import doctest
import importlib
import os
import re
import sys
import tempfile
import warnings

import pyspark.sql
from pyspark.sql import Row, SparkSession

MODULES = (
    "functions.builtin dataframe column group window readwriter catalog udf udtf tvf observation table_arg "
    "pandas.group_ops pandas.functions functions.partitioning types"
)
# Only a small input gets Spark's draws, and on a cluster a path is no local one.
SEEDED = {"functions.builtin.rand", "functions.builtin.uniform"}
WITH_LOCAL_FILES = {"functions.builtin.input_file_name", "readwriter.DataFrameReader.schema"}
WITH_LOCAL_FILES |= {"catalog.Catalog.refreshByPath", "catalog.Catalog.refreshTable"}
KNOWN_BY_PATH = {"small": set(), "workers": SEEDED | WITH_LOCAL_FILES}


class Runner(doctest.DocTestRunner):
    """Notes the first example that does not pass."""

    first = None

    def report_failure(self, out, test, example, got):
        refused = "stock Spark" in got
        unordered = sorted(got.split()) == sorted(example.want.split())
        verdict = "refused" if refused else "order" if unordered else "differs"
        self.first = self.first or (verdict, example.source, example.want, got)

    def report_unexpected_exception(self, out, test, example, exc_info):
        text = f"{exc_info[0].__name__}: {exc_info[1]}"
        self.first = self.first or ("refused" if "stock Spark" in text else "raises", example.source, "", text)


def listed(name):
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), name)) as file:
        return {line.split()[0] for line in file if line.strip() and not line.startswith("#")}


def main(report, pattern=""):
    warnings.simplefilter("ignore")
    known = listed("docstrings_known.txt") | KNOWN_BY_PATH.get(os.environ.get("TUSK_TABLES_PATH") or "small", SEEDED)
    refused = listed("docstrings_refused.txt")
    counts, unexplained = {}, []
    with open(report, "w") as out, tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        spark = SparkSession.builder.getOrCreate()
        for name in MODULES.split():
            module = importlib.import_module(f"pyspark.sql.{name}")
            names = {**vars(module), "spark": spark, "sc": spark.sparkContext, "Row": Row, "pyspark": pyspark}
            for test in doctest.DocTestFinder().find(module, globs=names):
                if not test.examples or not re.search(pattern, test.name):
                    continue
                runner = Runner(
                    optionflags=doctest.ELLIPSIS | doctest.NORMALIZE_WHITESPACE | doctest.IGNORE_EXCEPTION_DETAIL
                )
                runner.run(test)
                for key in ("spark.sql.session.timeZone", "spark.sql.ansi.enabled"):
                    spark.conf.unset(key)
                if test.name.endswith("writeStream"):  # A later example expects that there is no such table.
                    spark.sql("DROP TABLE IF EXISTS my_table")
                verdict, short = runner.first[0] if runner.first else "passes", test.name.removeprefix("pyspark.sql.")
                counts[verdict] = counts.get(verdict, 0) + 1
                explained = verdict not in ("differs", "raises") or short in known
                is_bug = "INTERNAL_ERROR" in str(runner.first)
                if is_bug or not explained or (verdict == "refused") != (short in refused):
                    unexplained.append(short)
                    print(f"## {verdict} {short}", *(runner.first or ())[1:], sep="\n")
                if runner.first:
                    print(f"## {verdict} {short}", *runner.first[1:], sep="\n", file=out, flush=True)
    print(counts, "unexplained:", *unexplained)
    return bool(unexplained)


sys.exit(main(*sys.argv[1:]))
