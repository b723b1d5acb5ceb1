"""How long do a million JSON messages take from Kafka into windows, beside warm Spark?

A run is a whole query with a new checkpoint. The topic has four partitions, and its broker shares the two cores.
Spark has two shuffle partitions, not its 200.
"""

import contextlib
import pathlib
from functools import partial
from typing import Any

from connectors.engines import spark_with_connectors, tusk_with_connectors
from harness.bench import Bench
from harness.measure import Failed
from harness.report import Row
from servers.kafka import Kafka

MESSAGES = 1_000_000
WARM_UP_RUNS = 2
QUICK = {"MESSAGES": 2000, "WARM_UP_RUNS": 0}
ROUNDS = 3
_PROGRAM = pathlib.Path(__file__).with_name("kafka_json_work.py")


class _Broker(Kafka):
    def settings(self) -> dict[str, Any]:
        return super().settings() | {"num.partitions": 4}


def measure(bench: Bench) -> list[Row]:
    starts = [tusk_with_connectors, spark_with_connectors] if bench.with_references else [tusk_with_connectors]
    with _Broker() as broker, contextlib.ExitStack() as running:
        engines = [running.enter_context(start(bench, _PROGRAM)) for start in starts]
        engines[0].ask({"work": ["fill", broker.address, MESSAGES]})
        sides = [partial(engine.ask, {"work": ["windows", broker.address]}) for engine in engines]
        for side in sides * WARM_UP_RUNS:
            side()
        ours, theirs = bench.pairs(sides[0], sides[-1], ROUNDS)
    rows = ours[0]["rows"]
    if sum(count for _, _, count, _ in rows) != MESSAGES or any(run["rows"] != rows for run in ours + theirs):
        raise Failed(f"Tusk's windows miss messages, or differ from Spark's: {rows!s:.500}")
    our_seconds, their_seconds = ([run["seconds"] for run in runs] for runs in (ours, theirs))
    return [Row(f"{MESSAGES:,} messages into windows", our_seconds, "s", their_seconds, "warm Spark", ratio_at_most=1)]
