"""Logs with wrong values, as another program or a hand may leave them: each statement works, or says what is wrong."""

import json
import os
import random
import shutil

import pytest
from pyspark.errors import PySparkException
from tusk.errors import SparkException

SEED = int(os.environ.get("TUSK_TEST_SEED") or random.randrange(1 << 32))
ROUNDS = 1000 if os.environ.get("TUSK_DEEP") else 60
WRONG_VALUES = [None, -1, 2**70, 1.5, True, "", "text", "{}", [], [1], {}, {"a": 1}]
PROPERTIES = "metaData", "configuration"
STATEMENTS = [
    "SELECT * FROM $ WHERE id > 1 AND p = 0",
    "DESCRIBE HISTORY $",
    "DESCRIBE DETAIL $",
    "SELECT * FROM table_changes('$', 0)",
    "DELETE FROM $ WHERE id = 2",
    "OPTIMIZE $",
    "VACUUM $",
]


def run(spark, folder, statement):
    return spark.sql(statement.replace("$", f"delta.`{folder}`")).collect()


@pytest.fixture(scope="module")
def sound(spark, tmp_path_factory):
    folder = tmp_path_factory.mktemp("sound") / "table"
    properties = "delta.enableChangeDataFeed = true, delta.checkpointInterval = 3"
    rows = "SELECT id, id % 2 AS p FROM range(0, 6, 1, 1)"
    run(spark, folder, f"CREATE TABLE $ USING DELTA PARTITIONED BY (p) TBLPROPERTIES ({properties}) AS {rows}")
    run(spark, folder, "DELETE FROM $ WHERE id = 0")
    spark.sql("SELECT 8L AS id, 0L AS p").write.save(str(folder), "delta", "append", txnAppId="app", txnVersion=1)
    return folder


def places(value, path=()):
    """Yields the keys that lead to each part of a JSON value."""
    parts = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, part in parts:
        yield (*path, key)
        yield from places(part, (*path, key))


def damage(commit, place, value):
    actions = [json.loads(line) for line in commit.read_text().splitlines()]
    holder = actions
    for key in place[:-1]:
        holder = holder[key]
    holder[place[-1]] = value
    commit.write_text("".join(json.dumps(action) + "\n" for action in actions))


def test_a_wrong_value_in_a_commit_gives_no_python_error(spark, sound, tmp_path):
    print(f"TUSK_TEST_SEED={SEED}")
    damages = [
        (commit.name, place, value)
        for commit in sorted(sound.glob("_delta_log/*.json"))
        for place in places([json.loads(line) for line in commit.read_text().splitlines()])
        for value in WRONG_VALUES
    ]
    faults = {}
    for number, (name, place, value) in enumerate(random.Random(SEED).sample(damages, ROUNDS)):
        folder = shutil.copytree(sound, tmp_path / str(number))
        damage(folder / "_delta_log" / name, place, value)
        for statement in STATEMENTS:
            try:
                run(spark, folder, statement)
            except PySparkException, SparkException:
                pass
            except Exception as failure:
                faults[place[1:], repr(value)] = f"{statement}: {failure!r:.100}"
                break
    assert not faults, "\n".join(map(str, faults.items()))


def damaged_copy(sound, folder, place, value):
    """Returns a copy of the table with a wrong value in its first commit. `place` begins with the kind of action."""
    shutil.copytree(sound, folder)
    commit = folder / f"_delta_log/{0:020}.json"
    at = next(at for at, line in enumerate(commit.read_text().splitlines()) if place[0] in json.loads(line))
    damage(commit, (at, *place), value)
    return folder


def test_a_feature_without_a_name_is_reported(spark, sound, tmp_path):
    folder = damaged_copy(sound, tmp_path / "table", ("protocol", "writerFeatures", 0), None)
    with pytest.raises((PySparkException, SparkException), match="log is damaged.*a feature has no name"):
        run(spark, folder, "DESCRIBE DETAIL $")


def test_the_history_leaves_out_a_number_that_is_too_large(spark, sound, tmp_path):
    folder = damaged_copy(sound, tmp_path / "table", ("commitInfo", "readVersion"), 2**70)
    assert [row.readVersion for row in run(spark, folder, "DESCRIBE HISTORY $")] == [1, 0, None]


@pytest.mark.parametrize("value", ["", "0", "ten", None])
def test_a_wrong_checkpoint_interval_does_not_fail_a_committed_change(spark, sound, tmp_path, value):
    folder = damaged_copy(sound, tmp_path / "table", (*PROPERTIES, "delta.checkpointInterval"), value)
    run(spark, folder, "DELETE FROM $ WHERE id = 2")
    assert run(spark, folder, "SELECT id FROM $ ORDER BY id") == [(1,), (3,), (4,), (5,), (8,)]


def test_a_wrong_number_of_indexed_columns_is_named_and_can_be_mended(spark, sound, tmp_path):
    key = "delta.dataSkippingNumIndexedCols"
    folder = damaged_copy(sound, tmp_path / "table", (*PROPERTIES, key), "all")
    with pytest.raises(PySparkException, match=f"{key} must be a number, not all"):
        run(spark, folder, "INSERT INTO $ VALUES (9, 1)")
    with pytest.raises(PySparkException, match="at most 2147483647, not 2147483648"):
        run(spark, folder, f"ALTER TABLE $ SET TBLPROPERTIES ({key} = 2147483648)")
    run(spark, folder, f"ALTER TABLE $ SET TBLPROPERTIES ({key} = 2147483647)")
    run(spark, folder, "INSERT INTO $ VALUES (9, 1)")
    assert run(spark, folder, "SELECT p FROM $ WHERE id = 9") == [(1,)]
