"""OPTIMIZE ... ZORDER BY keeps all rows, and gives files that cover small ranges of each column."""

import pytest
from delta import DeltaTable
from pyspark.errors import IllegalArgumentException, PySparkException
from pyspark.sql import functions as F

SIDE = 64
MOST_BYTES = "spark.databricks.delta.optimize.maxFileSize"


def grid(spark, partition=0, first=0):
    """Returns all points of a square, scattered over four files."""
    points = spark.range(SIDE * SIDE).repartition(4)
    return points.selectExpr(f"{partition} AS p", f"{first} + id div {SIDE} AS x", f"id % {SIDE} AS y", "0 AS same")


def z_ordered(spark, folder, rows, columns, files, partitions=1):
    """Returns the number of rows and of distinct x and y in each new file. Each partition gets `files` of them."""
    rows.write.save(folder, "delta", partitionBy="p" if partitions > 1 else None)
    table = DeltaTable.forPath(spark, folder)
    partition_bytes = table.detail().first().sizeInBytes / partitions
    spark.conf.set(MOST_BYTES, str(int(partition_bytes / (files - 0.5))))
    try:
        table.optimize().executeZOrderBy(*columns)
    finally:
        spark.conf.unset(MOST_BYTES)
    assert sorted(table.toDF().collect()) == sorted(rows.collect())
    by_file = table.toDF().groupBy(F.input_file_name())
    counts = by_file.agg(F.count("*"), F.count_distinct("x"), F.count_distinct("y"))
    return [row[1:] for row in counts.collect()]


@pytest.mark.parametrize(
    ("columns", "files", "in_each_file"),
    [
        (["x", "y"], 1, (4096, 64, 64)),
        (["x", "y"], 16, (256, 16, 16)),
        (["x"], 16, (256, 4, 64)),
        (["x", "same"], 16, (256, 4, 64)),
    ],
)
def test_each_file_gets_one_part_of_the_square(spark, tmp_path, columns, files, in_each_file):
    assert z_ordered(spark, str(tmp_path), grid(spark), columns, files) == [in_each_file] * files


def test_each_partition_is_ordered_by_its_own_values(spark, tmp_path):
    rows = grid(spark, 0, 5000).union(grid(spark, 1, 0)).union(grid(spark, 2, 9000))
    assert z_ordered(spark, str(tmp_path), rows, ["x", "y"], files=4, partitions=3) == [(1024, 32, 32)] * 12


def test_an_empty_table_stays_as_it_is(spark, tmp_path):
    grid(spark).limit(0).write.save(str(tmp_path), "delta")
    table = DeltaTable.forPath(spark, str(tmp_path))
    assert table.optimize().executeZOrderBy("x", "y").first().metrics.numFilesAdded == 0


def test_a_file_size_of_zero_is_refused(spark, tmp_path):
    grid(spark).write.save(str(tmp_path), "delta")
    spark.conf.set(MOST_BYTES, "0")
    try:
        with pytest.raises(IllegalArgumentException, match="maxFileSize must be greater than 0"):
            DeltaTable.forPath(spark, str(tmp_path)).optimize().executeZOrderBy("x")
    finally:
        spark.conf.unset(MOST_BYTES)


@pytest.mark.parametrize("columns", [[], ["x"]])
def test_a_clustered_table_is_refused(spark, tmp_path, columns):
    grid(spark).write.save(str(tmp_path), "delta", **{"delta.feature.clustering": "supported"})
    table = DeltaTable.forPath(spark, str(tmp_path))
    with pytest.raises(PySparkException, match="the feature clustering"):
        table.optimize().executeZOrderBy(*columns)
    assert table.history().count() == 1
