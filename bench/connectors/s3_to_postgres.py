"""How long does it take to load a million JSON events from S3 into PostgreSQL on `local[2]`, beside Spark?

Each engine has done the load once before it is timed. The schema is inferred, and the table is overwritten. The second
row gives Spark the options that guides recommend for speed. Both engines must leave the same table.
"""

import json
from functools import partial
from pathlib import Path

from connectors.engines import spark_with_connectors, tusk_with_connectors
from harness.bench import Bench
from harness.measure import each
from harness.report import Row
from servers.postgres import Postgres
from servers.s3 import S3
from tables.everyday_sessions import compare

EVENTS = 1_000_000
QUICK = {"EVENTS": 2000}
PROGRAM = Path(__file__).with_name("s3_to_postgres_work.py")
WORKS = {
    "plain": ("JSON from S3 into PostgreSQL", 0.5),
    "tuned": ("the same with `reWriteBatchedInserts` and a `batchsize` of 10,000", 1),
}


def measure(bench: Bench) -> list[Row]:
    rows = []
    with S3() as s3, Postgres() as postgres:
        settings = bench.new_folder("settings") / "servers.json"
        settings.write_text(json.dumps({"s3": s3.keys(), "jdbc": {"url": postgres.url, **postgres.properties}}))
        program = (PROGRAM, settings, EVENTS)
        with tusk_with_connectors(bench, *program) as tusk, spark_with_connectors(bench, *program) as spark:
            tusk.ask({"work": ["generate"]})
            spark.rows("plain")  # Its start would slow the other side down.
            for work, (what, target) in WORKS.items():
                ours, sparks = bench.pairs(partial(tusk.timed, work), partial(spark.timed, work))
                compare(work, ours, sparks)
                rows.append(Row(what, each("wall", ours), "s", each("wall", sparks), "Spark", ratio_at_most=target))
    return rows
