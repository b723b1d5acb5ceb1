"""How long do ten iterations of page rank with joins take on 5 M links, and how much of that is owed to
keeping the partitioner?

The reference has neither GroupByKey nor a partitioner: each of its joins shuffles links and ranks.
"""
import pathlib
import random
from typing import Any

from harness.cluster import Cluster
from harness.measure import Failed, median, median_ratio
from harness.report import Row

PAGES = 400_000
LINKS = 5_000_000
ITERATIONS = 10


def write_graph(path: pathlib.Path) -> None:
    """Both ends of the links follow a power law, and the numbers of the pages are scrambled."""
    chance = random.Random(7).random

    def page(power: float) -> int:
        return int(PAGES * chance() ** power) * 35761 % PAGES

    with open(path, "w") as out:
        out.writelines(f"{page(1.6)}\t{page(2.6)}\n" for _ in range(LINKS))


def seconds(cluster: Any, program: Any, output: str, *more: str) -> Any:
    cluster.dfs("-rm", "-r", "-f", "-skipTrash", output)
    return cluster.job(program, "/graph", output, ITERATIONS, *more).seconds


def compare(cluster: Any) -> None:
    ours, reference = (dict(line.split() for line in cluster.dfs("-cat", f"{path}/part-*").stdout.splitlines())
                       for path in ("/ours", "/reference"))
    if not ours or ours.keys() != reference.keys() or any(
            abs(float(rank) - float(reference[page])) > 1e-6 for page, rank in ours.items()):
        raise Failed("the ranks differ from those of the reference")


def measure(bench: Any) -> list[Row]:
    graph = bench.new_folder("graph") / "graph"
    write_graph(graph)
    plain = bench.references / "bench_plain_page_rank"
    rows = []
    with Cluster(bench, settings={"dfs.replication": 1}) as cluster:
        cluster.dfs("-put", graph, "/graph")
        for what, program, more in (("page rank, the example", "pagerank", []),
                                    ("the reference with its partitioner kept", plain, ["kept"])):
            ours, reference = bench.pairs(lambda: seconds(cluster, program, "/ours", *more),
                                          lambda: seconds(cluster, plain, "/reference", "forgotten"))
            compare(cluster)
            rows.append(Row(what, median(ours), "s", median(reference), "joins that shuffle",
                            ratio=median_ratio(ours, reference), at_most=9))
    return rows
