"""Delta writers that meet each other, VACUUM or a failure, and tables that Tusk must refuse."""

import contextlib
import io
import json
import os
import shutil
from pathlib import Path
from unittest import mock

import pyarrow.parquet as pq
import pytest
from delta import DeltaTable, exceptions
from pyspark.errors import PySparkException
from tusk._delta.log.folder import log_of
from tusk._delta.transaction import Transaction
from tusk._fs import file_systems as fs
from tusk.errors import SparkException

SPARK_CONF = {"spark.databricks.delta.retentionDurationCheck.enabled": "false"}


class Table:
    """Starts with the ids 0 to 5, in one file for each of the partitions 0 and 1. `$` stands for it in SQL."""

    def __init__(self, spark, folder):
        self.spark = spark
        self.folder = folder
        self.sql("CREATE TABLE $ USING DELTA PARTITIONED BY (p) AS SELECT id, id % 2 AS p FROM range(0, 6, 1, 1)")

    def sql(self, text):
        return self.spark.sql(text.replace("$", f"delta.`{self.folder}`"))

    def ids(self, version=""):
        return sorted(row.id for row in self.sql(f"SELECT id FROM $ {version}").collect())

    def commit_file(self, version):
        return self.folder / f"_delta_log/{version:020}.json"

    def data_files(self):
        return set(self.folder.glob("p=*/*.parquet"))


@pytest.fixture
def table(spark, tmp_path):
    return Table(spark, tmp_path / "table")


@contextlib.contextmanager
def before_the_commit(rival):
    """Calls `rival` when the next change has written its files and is about to commit."""
    commit = Transaction.commit

    def delayed(*arguments, **options):
        with mock.patch.object(Transaction, "commit", commit):
            rival()
            commit(*arguments, **options)

    with mock.patch.object(Transaction, "commit", delayed):
        yield


@pytest.mark.parametrize(
    "slow, quick, exception, ids",
    [
        ("INSERT INTO $ VALUES (6, 0)", "INSERT INTO $ VALUES (8, 0)", None, [0, 1, 2, 3, 4, 5, 6, 8]),
        ("INSERT INTO $ VALUES (6, 0)", "DELETE FROM $", None, [6]),
        ("DELETE FROM $ WHERE p = 0 AND id = 0", "DELETE FROM $ WHERE p = 1 AND id = 1", None, [2, 3, 4, 5]),
        ("OPTIMIZE $ ZORDER BY id", "INSERT INTO $ VALUES (6, 0)", None, [0, 1, 2, 3, 4, 5, 6]),
        ("DELETE FROM $ WHERE id > 3", "INSERT INTO $ VALUES (6, 0)", "ConcurrentAppend", [0, 1, 2, 3, 4, 5, 6]),
        ("INSERT OVERWRITE $ VALUES (9, 1)", "INSERT INTO $ VALUES (6, 0)", "ConcurrentAppend", [0, 1, 2, 3, 4, 5, 6]),
        ("UPDATE $ SET id = 8 WHERE id = 0", "DELETE FROM $ WHERE p = 0", "ConcurrentDeleteDelete", [1, 3, 5]),
        ("OPTIMIZE $ ZORDER BY id", "DELETE FROM $ WHERE p = 0", "ConcurrentDeleteDelete", [1, 3, 5]),
        ("INSERT INTO $ SELECT max(id) + 2, 1 FROM $", "DELETE FROM $ WHERE p = 1", "ConcurrentDeleteRead", [0, 2, 4]),
        ("INSERT INTO $ VALUES (6, 0)", "ALTER TABLE $ ADD COLUMN x INT", "MetadataChanged", [0, 1, 2, 3, 4, 5]),
        ("DELETE FROM $", "ALTER TABLE $ ADD CONSTRAINT c CHECK (id < 6)", "ProtocolChanged", [0, 1, 2, 3, 4, 5]),
    ],
)
def test_of_two_conflicting_writers_the_slower_one_fails(table, slow, quick, exception, ids):
    outcome = pytest.raises(getattr(exceptions, f"{exception}Exception")) if exception else contextlib.nullcontext()
    with before_the_commit(lambda: table.sql(quick)), outcome:
        table.sql(slow)
    assert table.ids() == ids
    logged = "".join(file.read_text() for file in table.folder.glob("_delta_log/*.json"))
    assert all(file.name in logged for file in table.data_files()), "the failed writer has left a file"


def test_two_merges_do_not_insert_the_same_key(table):
    merge = "MERGE INTO $ t USING (SELECT 7L id, 1L p) s ON t.id = s.id WHEN NOT MATCHED THEN INSERT *"
    with before_the_commit(lambda: table.sql(merge)), pytest.raises(exceptions.ConcurrentAppendException):
        table.sql(merge)
    assert table.ids().count(7) == 1


def test_a_write_with_an_application_id_happens_once(table):
    def append():
        table.sql("SELECT 6L id, 0L p").write.save(str(table.folder), "delta", "append", txnAppId="job", txnVersion=1)

    with before_the_commit(append), pytest.raises(exceptions.ConcurrentTransactionException):
        append()
    append()
    assert table.ids().count(6) == 1


def test_a_table_that_was_created_anew_gets_no_commit_of_the_old_one(spark, table):
    def create_anew():
        shutil.rmtree(table.folder)
        Table(spark, table.folder)

    with before_the_commit(create_anew), pytest.raises(exceptions.ConcurrentWriteException, match="created anew"):
        table.sql("INSERT INTO $ VALUES (6, 0)")
    assert table.ids() == [0, 1, 2, 3, 4, 5]


def test_vacuum_keeps_the_files_of_a_running_write(table):
    table.sql("DELETE FROM $ WHERE p = 1")
    with before_the_commit(lambda: table.sql("VACUUM $ RETAIN 0 HOURS")):
        table.sql("INSERT INTO $ VALUES (6, 0)")
    assert table.ids() == [0, 2, 4, 6]
    assert len(table.data_files()) == 2


def test_vacuum_keeps_old_files_that_a_retained_version_needs(table):
    for file in table.data_files():
        os.utime(file, (0, 0))
    table.sql("DELETE FROM $")
    table.sql("VACUUM $ RETAIN 1 HOURS")
    assert table.ids("VERSION AS OF 0") == [0, 1, 2, 3, 4, 5]


def test_vacuum_waits_for_a_running_restore(table):
    def vacuum():
        with pytest.raises(exceptions.ConcurrentWriteException, match="A RESTORE of .* is running"):
            table.sql("VACUUM $ RETAIN 0 HOURS")

    table.sql("DELETE FROM $")
    with before_the_commit(vacuum):
        table.sql("RESTORE $ TO VERSION AS OF 0")
    assert table.ids() == [0, 1, 2, 3, 4, 5]


@pytest.mark.parametrize("takes_effect", [True, False])
def test_a_commit_whose_reply_is_lost_reports_what_happened(table, takes_effect):
    rename = fs.rename

    def losing_the_reply(source, target, **options):
        is_commit = target.endswith(".json")
        if takes_effect or not is_commit:
            rename(source, target, **options)
        if is_commit:
            raise TimeoutError("no reply")

    outcome = contextlib.nullcontext() if takes_effect else pytest.raises(Exception, match="no reply")
    with mock.patch.object(fs, "rename", losing_the_reply), outcome:
        table.sql("INSERT INTO $ VALUES (6, 0)")
    assert table.ids().count(6) == takes_effect
    assert len(table.data_files()) == 2 + takes_effect


def test_a_query_opens_no_file_that_its_partition_or_statistics_rule_out(table):
    others = table.data_files()
    table.sql("INSERT INTO $ VALUES (10, 2)")
    for file in others:
        file.write_bytes(b"damaged")
    for condition in "p = 2", "id > 7", "id IN (9, 10)", "id = 10 OR id > 50":
        assert table.ids(f"WHERE {condition}") == [10]
    with contextlib.redirect_stdout(io.StringIO()) as plan:
        table.sql("SELECT * FROM $ WHERE id > 7").explain()
    assert "1 of 3 files" in plan.getvalue()


def test_a_merge_rewrites_only_the_files_with_a_match(table):
    table.sql("MERGE INTO $ t USING (SELECT 2 id) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET id = 20")
    actions = map(json.loads, table.commit_file(1).read_text().splitlines())
    assert [action["remove"]["partitionValues"] for action in actions if "remove" in action] == [{"p": "0"}]
    assert table.ids() == [0, 1, 3, 4, 5, 20]


@pytest.mark.parametrize(
    "change",
    [
        "DELETE FROM $ WHERE p = 1 AND {column} > 0",
        "UPDATE $ SET {column} = 0 WHERE p = 1",
        "WITH s AS (SELECT 1 k) MERGE INTO $ USING s ON id = k AND p = 1 WHEN MATCHED THEN UPDATE SET {column} = 0",
    ],
)
def test_explain_checks_a_change_and_does_not_make_it(table, change):
    assert "1 of 2 files" in table.sql("EXPLAIN " + change.format(column="id")).first().plan
    with pytest.raises(PySparkException, match="absent"):
        table.sql("EXPLAIN " + change.format(column="absent"))
    assert not table.commit_file(1).exists()


@pytest.mark.parametrize("rows", ["$ JOIN $ USING (id)", "(SELECT p FROM $ GROUP BY p)", "range(3)"])
def test_the_file_of_a_row_is_refused_where_it_is_not_known(table, rows):
    with pytest.raises(PySparkException, match="_metadata at this point"):
        table.sql(f"SELECT _metadata.file_name FROM {rows}")


def test_a_condition_may_have_a_subquery(table):
    table.sql("DELETE FROM $ WHERE id IN (SELECT id FROM range(2))")
    table.sql("UPDATE $ SET id = (SELECT max(id) FROM range(10)) WHERE id = 2")
    assert table.ids() == [3, 4, 5, 9]


def test_replacing_some_rows_cannot_drop_a_column_of_the_others(spark, table):
    writer = spark.range(1).writeTo(f"delta.`{table.folder}`").using("delta").option("replaceWhere", "id = 0")
    with pytest.raises(PySparkException, match="replaceWhere keeps the other rows"):
        writer.createOrReplace()
    assert table.ids() == [0, 1, 2, 3, 4, 5]


def test_a_path_may_end_with_a_time(spark, table):
    table.sql("DELETE FROM $ WHERE id > 0")
    os.utime(table.commit_file(0), (1_700_000_000, 1_700_000_000))
    assert spark.read.load(f"{table.folder}@20240229235959999", "delta").count() == 6
    with pytest.raises(PySparkException, match="2023-02-29"):
        spark.read.load(f"{table.folder}@20230229235959999", "delta")


def test_vacuum_knows_the_removed_files_of_a_checkpoint(spark, table):
    restored = table.data_files()
    table.sql("ALTER TABLE $ SET TBLPROPERTIES (delta.checkpointInterval = 3)")
    table.sql("INSERT INTO $ VALUES (6, 0)")
    table.sql("DELETE FROM $")
    table.sql("RESTORE $ VERSION AS OF 1")
    names = {file.name for file in table.data_files() - restored}
    table.folder = table.folder.rename(table.folder.with_name("moved"))  # The session remembers the old folder's log.
    removed = log_of(table.folder.as_uri()).latest().removed()
    assert {file.fields["path"].rpartition("/")[2] for file in removed} == names
    table.sql("VACUUM $ RETAIN 0 HOURS")
    assert {file.name for file in table.data_files()} == {file.name for file in restored}


def test_other_formats_cannot_write_into_a_table(spark, table):
    rows = spark.range(3)
    for mode in "append", "overwrite":
        for folder in table.folder, table.folder / "p=0":
            with pytest.raises(PySparkException, match="Delta"):
                rows.write.parquet(str(folder), mode)
    assert table.ids() == [0, 1, 2, 3, 4, 5]


def test_a_v2_checkpoint_has_the_columns_that_spark_requires(table):
    table.sql("ALTER TABLE $ SET TBLPROPERTIES (delta.checkpointPolicy = 'v2', delta.checkpointInterval = 1)")
    (checkpoint,) = table.folder.glob("_delta_log/*.checkpoint.parquet")
    assert {"path", "sizeInBytes", "modificationTime"} <= set(pq.read_schema(checkpoint).field("sidecar").type.names)


def test_expired_commits_are_deleted_only_before_a_usable_checkpoint(spark, table):
    table.sql("ALTER TABLE $ SET TBLPROPERTIES (delta.checkpointInterval = 2)")
    for key in 6, 8, 10, 12:
        table.sql(f"INSERT INTO $ VALUES ({key}, 0)")
    table.commit_file(4).with_suffix(".checkpoint.parquet").write_bytes(b"")
    for version in range(6):
        os.utime(table.commit_file(version), (version, version))
    table.sql("DELETE FROM $ WHERE id < 6")
    assert [table.commit_file(version).exists() for version in range(4)] == [False, False, True, True]
    assert table.ids("VERSION AS OF 5") == [0, 1, 2, 3, 4, 5, 6, 8, 10, 12]


def test_the_change_feed_leaves_out_a_merge_that_has_only_rewritten_files(table):
    table.sql("ALTER TABLE $ SET TBLPROPERTIES (delta.enableChangeDataFeed = true)")
    table.sql("INSERT OVERWRITE $ SELECT * FROM $")
    _, *actions = table.commit_file(2).read_text().splitlines()
    metrics = {f"numTargetRows{kind}": "0" for kind in ("Inserted", "Updated", "Deleted")}
    as_by_spark = json.dumps({"commitInfo": {"operation": "MERGE", "operationMetrics": metrics}})
    table.commit_file(2).write_text("\n".join([as_by_spark, *actions]))
    assert table.spark.read.load(str(table.folder), "delta", readChangeFeed=True, startingVersion=2).count() == 0


def add_features(table, readers, writers):
    protocol = {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": readers, "writerFeatures": writers}
    table.commit_file(1).write_text(json.dumps({"protocol": protocol}))


def test_an_unknown_reader_feature_is_refused_by_name(table):
    add_features(table, ["fromTheFuture"], ["fromTheFuture"])
    with pytest.raises(PySparkException, match="fromTheFuture"):
        table.ids()


@pytest.mark.parametrize("change", ["INSERT INTO $ VALUES (6, 0)", "DELETE FROM $", "VACUUM $ RETAIN 0 HOURS"])
def test_an_unknown_writer_feature_allows_only_reads(table, change):
    add_features(table, [], ["fromTheFuture"])
    before = set(table.folder.rglob("*"))
    with pytest.raises(PySparkException, match="fromTheFuture"):
        table.sql(change)
    assert set(table.folder.rglob("*")) == before
    assert table.ids() == [0, 1, 2, 3, 4, 5]


@pytest.mark.parametrize("damage", [Path.unlink, lambda file: os.truncate(file, 40), lambda file: os.truncate(file, 0)])
def test_a_damaged_log_is_an_error_and_not_a_shorter_table(spark, table, damage):
    for key in 6, 8:
        table.sql(f"INSERT INTO $ VALUES ({key}, 0)")
    damage(table.commit_file(1))
    moved = table.folder.rename(table.folder.with_name("moved"))  # The session remembers the log of the old folder.
    with pytest.raises((PySparkException, SparkException), match="(Version |0)1"):
        DeltaTable.forPath(spark, str(moved)).toDF().collect()
