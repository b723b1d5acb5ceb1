"""Runs the cases of cases.txt. As a program under stock PySpark with Delta Lake, it records their answers."""

import ast
import datetime
import glob
import json
import os
import string
import sys
import tempfile
import uuid
from pathlib import Path

from delta import DeltaTable
from pyspark.sql import DataFrame, SparkSession
from pyspark.sql import functions as F
from pyspark.sql import types as Types

HERE = Path(__file__).resolve().parent
SETTINGS = {
    "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.sql.session.timeZone": "UTC",
}
CHANGED_SETTINGS = (
    "spark.databricks.delta.commitInfo.userMetadata",
    "spark.databricks.delta.optimize.zorder.checkStatsCollection.enabled",
    "spark.databricks.delta.retentionDurationCheck.enabled",
    "spark.databricks.delta.schema.autoMerge.enabled",
    "spark.sql.sources.partitionOverwriteMode",
)
COLUMNS = "id INT, name STRING, age INT, city STRING"
PEOPLE = [(1, "Ann", 30, "Oslo"), (2, "Bo", 40, "Rome"), (3, "Cy", 50, "Oslo"), (4, None, None, None)]
CHANGES = [(1, "Anna", 31, "Rome"), (2, "Bob", 60, "Rome"), (5, "Eve", 20, "Lima")]


def cases():
    """Returns the lines of each case by its name."""
    paragraphs = (HERE / "cases.txt").read_text().split("\n== ")[1:]
    return {name: lines for name, *lines in (paragraph.strip().split("\n") for paragraph in paragraphs)}


class Names:
    """What the lines of a case can use: P is an unused folder, and T an unused name for a table."""

    def __init__(self, spark, folder):
        self.spark = spark
        self.P = folder
        self.T = "t"
        self.people = spark.createDataFrame(PEOPLE, COLUMNS).coalesce(1)
        self.changes = spark.createDataFrame(CHANGES, COLUMNS).coalesce(1)

    def sql(self, text):
        return self.spark.sql(string.Template(text).substitute(P=f"delta.`{self.P}`", T=self.T))

    def save(self, rows, mode=None, **options):
        rows.write.save(self.P, "delta", mode, **options)

    def read(self, **options):
        return self.spark.read.load(self.P, "delta", **options)

    def table(self):
        return DeltaTable.forPath(self.spark, self.P)

    def upsert(self, rows, folder=None):
        target = DeltaTable.forPath(self.spark, folder or self.P).alias("t")
        merge = target.merge(rows.alias("s"), "t.id = s.id")
        return merge.whenMatchedUpdateAll().whenNotMatchedInsertAll().execute()

    def history(self, table="$P"):
        return [row.operation for row in self.sql(f"DESCRIBE HISTORY {table}").collect()]

    def metrics(self, version, names):
        (row,) = self.table().history().where(f"version = {version}").collect()
        return [row.operationMetrics[name] for name in names.split()]

    def detail(self):
        return self.table().detail().select("partitionColumns", "numFiles")

    def _actions(self, kind):
        files = sorted(glob.glob(f"{self.P}/_delta_log/*.json"))
        actions = (json.loads(line) for file in files for line in Path(file).read_text().splitlines())
        return [action[kind] for action in actions if kind in action]

    def protocol(self):
        latest = self._actions("protocol")[-1]
        return {key: sorted(value) if isinstance(value, list) else value for key, value in sorted(latest.items())}

    def partition_values(self):
        return sorted(json.dumps(add["partitionValues"], sort_keys=True) for add in self._actions("add"))

    def data_files(self):
        return glob.glob(f"{self.P}/*.parquet")

    def set_commit_times(self, *times):
        for version, text in enumerate(times):
            seconds = datetime.datetime.fromisoformat(f"{text}Z").timestamp()
            os.utime(f"{self.P}/_delta_log/{version:020}.json", (seconds, seconds))

    def stream(self, **options):
        return self.spark.readStream.load(self.P, "delta", **options)

    def finish(self, writer, path=None, table=None):
        writer = writer.trigger(availableNow=True)
        query = writer.toTable(table) if table else writer.start(path)
        query.awaitTermination()

    def drained(self, stream):
        name = f"drained_{uuid.uuid4().hex}"
        self.finish(stream.writeStream.format("memory").queryName(name))
        return self.spark.table(name)


def _described(value):
    if isinstance(value, DataFrame):
        columns = [f"{field.simpleString()}{'' if field.nullable else '!'}" for field in value.schema]
        return [" ".join(columns), *sorted(repr(tuple(row)) for row in value.collect())]
    return repr(value if isinstance(value, (bool, int, list, dict)) else None)


def _answer(line, names):
    try:
        if isinstance(ast.parse(line).body[0], ast.Expr):
            return _described(eval(line, names))
        return exec(line, names)
    except Exception as failure:
        condition = failure.getCondition() if hasattr(failure, "getCondition") else None
        return {"error": type(failure).__name__, "condition": condition}


def answers(spark, lines, folder):
    """Runs a case in a database of its own, and returns a description of each line's result or error."""
    given = Names(spark, folder)
    names = {name: getattr(given, name) for name in dir(given) if not name.startswith("_")}
    names.update(DeltaTable=DeltaTable, F=F, Types=Types)
    spark.sql("CREATE DATABASE shop")
    spark.sql("USE shop")
    try:
        return [_answer(line, names) for line in lines]
    finally:
        for key in CHANGED_SETTINGS:
            spark.conf.unset(key)
        spark.catalog.clearCache()
        spark.sql("USE default")
        spark.sql("DROP DATABASE shop CASCADE")


def record(wanted):
    file = HERE / "answers.json"
    known = json.loads(file.read_text()) if wanted else {}
    builder = SparkSession.builder.config(map=SETTINGS).config("spark.databricks.delta.snapshotPartitions", 1)
    spark = builder.getOrCreate()
    for name, lines in cases().items():
        if name in wanted or not wanted:
            known[name] = answers(spark, lines, f"{tempfile.mkdtemp(dir=os.getcwd())}/table")
    file.write_text(json.dumps(known, indent=0, ensure_ascii=False) + "\n")


if __name__ == "__main__":
    record(sys.argv[1:])
