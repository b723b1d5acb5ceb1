"""The programs of tests/tables/tables_faults_test.sh: faults.py PHASE EVERY.

Each trial runs one statement in a database of its own, whose state must afterwards be the one from before the statement
or the one after it. Of all trials, each EVERY-th is run, and all those of RENAME.
"""

import itertools
import json
import os
import signal
import subprocess
import sys
import threading
from pathlib import Path

from pyspark.sql import SparkSession

spark = SparkSession.builder.getOrCreate()
spark.sql("USE default")  # This makes the packages of tables importable.

from tusk._fs import file_systems as fs  # noqa: E402

NEW_ROWS = "SELECT 7 n, explode(array(2, 3)) k"
TRIALS = Path("trials.json")


def sql(text):
    return lambda database: spark.sql(text.replace("$", database))


def replace(database, **options):
    rows = spark.sql("SELECT 'x' other, 5 j")
    rows.write.saveAsTable(f"{database}.t", "json", "overwrite", "j", **options)


def overwrite_folder(database):
    writer = spark.sql(NEW_ROWS).write.option("partitionOverwriteMode", "dynamic")
    writer.parquet(f"hdfs:///w/{database}.db/t", "overwrite", "k")


STATEMENTS = {
    "append": sql(f"INSERT INTO $.t {NEW_ROWS}"),
    "overwrite": sql(f"INSERT OVERWRITE $.t {NEW_ROWS}"),
    "dynamic": overwrite_folder,
    "replace": replace,
    "move_out": lambda database: replace(database, path=f"hdfs:///w/{database}.db/outside"),
    "create": sql(f"CREATE TABLE $.u AS {NEW_ROWS}"),
    "truncate": sql("TRUNCATE TABLE $.t"),
    "drop_partitions": sql("ALTER TABLE $.t DROP PARTITION (k = 1), PARTITION (k = 2)"),
    "add_column": sql("ALTER TABLE $.t ADD COLUMNS (more INT)"),
    "rename": sql("ALTER TABLE $.t RENAME TO $.u"),
    "drop": sql("DROP TABLE $.t"),
}


def prepared(database):
    spark.sql(f"CREATE DATABASE {database}")
    spark.sql(f"CREATE TABLE {database}.t PARTITIONED BY (k) AS SELECT 1 n, explode(array(1, 2)) k")
    return database


def state(database):
    names = [row.tableName for row in spark.sql(f"SHOW TABLES IN {database}").collect()]
    return {name: sorted(map(str, spark.table(f"{database}.{name}").collect())) for name in names}


def as_superuser(*words):
    environment = {key: value for key, value in os.environ.items() if key != "HADOOP_USER_NAME"}
    subprocess.run(["hdfs", *words], env=environment, check=True)


class Steps(threading.local):
    """Counts the changes that a thread makes to files, and calls `fault` before one of them."""

    count = 0
    faulty = 0

    def install(self):
        for name in ("rename", "delete", "make_folders", "write_bytes"):
            setattr(fs, name, self.counted(getattr(fs, name)))

    def counted(self, function):
        def call(uri, *arguments, **keywords):
            # A slow commit writes heartbeats. If they counted, the machine's speed would choose the steps to try.
            if not uri.endswith("/heartbeat"):
                self.count += 1
                if self.count == self.faulty:
                    self.fault()
            return function(uri, *arguments, **keywords)

        return call

    def run(self, name, database, faulty=0, fault=None):
        self.count = 0
        self.faulty = faulty
        self.fault = fault
        try:
            STATEMENTS[name](database)
        finally:
            self.faulty = 0
        return self.count


steps = Steps()


def succeeds(name, database, states, reason, *fault):
    before, after = states
    try:
        steps.run(name, database, *fault)
    except Exception as failure:
        assert reason in str(failure) and type(failure).__name__.endswith("Exception"), (database, failure)
        assert state(database) == before, (database, failure)
        return False
    assert state(database) == after, database
    return True


def refuse():
    raise PermissionError("injected")


def stand_still(name, database, step):
    """Starts a trial in a thread and blocks it before `step`, so that one kill interrupts all trials."""
    arrived = threading.Event()

    def wait():
        arrived.set()
        threading.Event().wait()

    threading.Thread(target=steps.run, args=(name, database, step, wait), daemon=True).start()
    assert arrived.wait(100), database


def try_quotas(name, states):
    database = prepared(f"{name}_quota")
    folder = f"/w/{database}.db"
    for quota in range(7, 40):  # The database has seven names.
        as_superuser("dfsadmin", "-setQuota", str(quota), folder)
        if succeeds(name, database, states, "quota"):
            break
    assert state(database) == states[1], database
    database = prepared(f"{name}_full")
    as_superuser("dfsadmin", "-setSpaceQuota", "1", f"/w/{database}.db")
    assert succeeds(name, database, states, "quota") or not name.startswith(("drop", "truncate")), database


def try_rights(name, states):
    database = prepared(f"{name}_rights")
    as_superuser("dfs", "-chown", "-R", "bob", f"/w/{database}.db/t/k=2")
    as_superuser("dfs", "-chmod", "755", f"/w/{database}.db/t/k=2")
    assert succeeds(name, database, states, "denied") == (name in ("create", "add_column", "rename")), database


def write_until_killed(every):
    steps.install()
    chosen = (number % every == 0 for number in itertools.count())
    trials = {}
    for at, name in enumerate(STATEMENTS):
        database = prepared(f"{name}_whole")
        before = state(database)
        count = steps.run(name, database)
        states = [before, state(database)]
        assert states[1] != before, name
        if at % every == 0:
            try_quotas(name, states)
        if at % every < 2:
            try_rights(name, states)
        for step in range(1, count + 1):
            if next(chosen) or name == "rename":
                succeeds(name, prepared(f"{name}_refused{step}"), states, "injected", step, refuse)
                stand_still(name, prepared(f"{name}{step}"), step)
                trials[f"{name}{step}"] = states
    TRIALS.write_text(json.dumps(trials))
    print(len(trials), "statements are interrupted", flush=True)
    os.kill(os.getpid(), signal.SIGKILL)


def read(trials):
    """Checks each database's state, and records it as the only valid state from now on."""
    for database, states in trials.items():
        found = state(database)
        assert found in states, (database, found, states)
        trials[database] = [found]
    TRIALS.write_text(json.dumps(trials))


def add_no_rows(table):
    spark.sql(f"INSERT INTO {table} SELECT * FROM {table} WHERE false")


def intrude(trials):
    """Checks that another user's error names the statement that repairs a table, and runs it on every second table."""
    blocked = Path("pending").read_text().split()
    assert blocked
    for at, database in enumerate(blocked):
        try:
            add_no_rows(f"{database}.t")
        except Exception as failure:
            advice = str(failure).partition("with the statement ")[2].rstrip(".")
            assert advice and "alice" in str(failure), failure
        else:
            raise AssertionError(f"{database} was not blocked")
        if at % 2 == 0:
            spark.sql(advice)
            add_no_rows(f"{database}.t")


def resume(trials):
    for database, (tables,) in trials.items():
        for name in tables:
            add_no_rows(f"{database}.{name}")
    read(trials)


if sys.argv[1] == "write":
    write_until_killed(int(sys.argv[2]))
else:
    {"read": read, "intrude": intrude, "resume": resume}[sys.argv[1]](json.loads(TRIALS.read_text()))
