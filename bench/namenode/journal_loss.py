"""How much longer is the longest write of 32 clients when a JournalNode is killed, emptied and started again
meanwhile, and how soon does an empty one hold 1,000,000 edits and count?

No checkpoint is written, so no edit is purged: each time the JournalNode fetches the whole log.
"""
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness.cluster import Cluster
from harness.measure import Failed, eventually, kill_hard, median
from harness.report import Row
from namenode.quorum_creates import creates, make_active

PAIRS = 10
MEASURED = f"{PAIRS} pairs"


def lose_journal(cluster: Cluster) -> float:
    """The seconds from its new start until it counts."""
    kill_hard(cluster.daemons()["journalnode-jn1"])
    folder = cluster.dir / "journal1" / "ns1"
    shutil.rmtree(folder)
    began = time.monotonic()
    cluster.tusk("chaos", "heal", "journalnode-jn1")
    record = folder / "journal"
    eventually(120, lambda: record.exists() and "admitted=1" in record.read_text(), "the JournalNode counts again")
    return time.monotonic() - began


def measure(bench: Any) -> list[Row]:
    catch_ups = []
    settings = {"dfs.namenode.checkpoint.txns": 100_000_000, "dfs.namenode.checkpoint.period": "3600s"}
    with Cluster(bench, workers=1, settings=settings, ha=True) as cluster, ThreadPoolExecutor(1) as pool:
        make_active(cluster, 1)

        def with_loss() -> float:
            edits = cluster.namenode_bean("FSNamesystem")["LastWrittenTransactionId"]
            load = pool.submit(creates, cluster)
            time.sleep(0.3)
            catch_ups.append((edits, lose_journal(cluster)))
            return load.result()["longest_s"]

        lost, calm = bench.pairs(with_loss, lambda: creates(cluster)["longest_s"], PAIRS)
    edits, seconds = catch_ups[-1]
    if edits < 1_000_000:
        raise Failed(f"the log had only {edits} edits")
    return [
        Row("longest write, more than without the loss", median([a - b for a, b in zip(lost, calm)]), "s",
            median(calm), "the longest write without it", at_most=0.2),
        Row(f"an empty JournalNode holds {edits:,} edits and counts, under load", seconds, "s", at_most=30),
    ]
