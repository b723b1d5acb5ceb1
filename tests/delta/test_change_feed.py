"""The change feed after a table was redefined, where Tusk differs from Spark. Its other answers are in cases.txt."""

import shutil

import pytest
from pyspark.errors import PySparkException

WITH_FEED = {"delta.enableChangeDataFeed": "true"}


def feed(reader, folder, first):
    return reader.load(str(folder), "delta", readChangeFeed=True, startingVersion=first)


def test_deleted_rows_of_other_partition_columns_are_refused(spark, tmp_path):
    row = spark.sql("SELECT 1 AS id, 10 AS a, 100 AS b")
    row.write.save(str(tmp_path), "delta", partitionBy="a", **WITH_FEED)
    row.write.save(str(tmp_path), "delta", "overwrite", partitionBy="b", overwriteSchema=True)
    with pytest.raises(PySparkException, match="have changed between the versions 0 and 1"):
        feed(spark.read, tmp_path, 1).collect()
    query = feed(spark.readStream, tmp_path, 1).writeStream.format("noop").trigger(availableNow=True).start()
    with pytest.raises(PySparkException, match="needs rows of version 0 .* empty sink"):
        query.awaitTermination()


def test_the_changes_before_a_column_got_another_type_can_be_read(spark, tmp_path):
    spark.sql("SELECT 1 AS a").write.save(str(tmp_path), "delta", **WITH_FEED)
    spark.sql("SELECT 'two' AS a").write.save(str(tmp_path), "delta", "overwrite", overwriteSchema=True)
    changes = spark.read.load(str(tmp_path), "delta", readChangeFeed=True, startingVersion=0, endingVersion=0)
    assert [tuple(row[:3]) for row in changes.collect()] == [(1, "insert", 0)]


def test_a_later_column_with_a_name_of_the_feed_is_refused(spark, tmp_path):
    spark.range(1).write.save(str(tmp_path), "delta", **WITH_FEED)
    spark.sql(f"ALTER TABLE delta.`{tmp_path}` SET TBLPROPERTIES (delta.enableChangeDataFeed = false)")
    spark.sql(f"ALTER TABLE delta.`{tmp_path}` ADD COLUMN _commit_version BIGINT")
    with pytest.raises(PySparkException, match="the feed adds its own column _commit_version"):
        spark.read.load(str(tmp_path), "delta", readChangeFeed=True, startingVersion=0, endingVersion=0)


def test_a_dataframe_does_not_go_on_with_another_table_in_the_same_folder(spark, tmp_path):
    folder = tmp_path / "table"
    spark.range(1).write.save(str(folder), "delta", **WITH_FEED)
    changes = feed(spark.read, folder, 0)
    shutil.rmtree(folder)
    spark.range(5, 6).write.save(str(folder), "delta", **WITH_FEED)
    with pytest.raises(PySparkException, match="was dropped, renamed or replaced"):
        changes.collect()


def test_a_stream_that_has_read_all_rows_goes_on_after_columns_are_renamed(spark, tmp_path):
    folder = tmp_path / "table"
    rows = []

    def run_stream():
        writer = feed(spark.readStream, folder, 0).writeStream.option("checkpointLocation", str(tmp_path / "state"))
        writer = writer.foreachBatch(lambda batch, _: rows.extend(tuple(row[:2]) for row in batch.collect()))
        writer.trigger(availableNow=True).start().awaitTermination()

    spark.sql("SELECT 1 AS a, 2 AS b").write.save(
        str(folder), "delta", **WITH_FEED, **{"delta.columnMapping.mode": "name"}
    )
    run_stream()
    spark.sql(f"ALTER TABLE delta.`{folder}` RENAME COLUMN a TO x")
    spark.sql(f"ALTER TABLE delta.`{folder}` RENAME COLUMN b TO y")
    spark.sql(f"INSERT INTO delta.`{folder}` VALUES (3, 4)")
    run_stream()
    assert rows == [(1, 2), (3, 4)]
