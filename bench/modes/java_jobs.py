"""What does an unchanged Java jar cost on Tusk's engine, beside Hadoop's own MapReduce on the same Tusk cluster?

Processor time is that of everything: the command, the daemons and the containers. The outputs are compared.
It needs `tusk install hadoop`, with this build's `tusk`.
"""

import functools
import hashlib
import pathlib
import random
import shutil
from collections.abc import Sequence
from typing import NamedTuple

from harness.bench import Bench
from harness.cluster import Cluster
from harness.measure import Failed, each, processor_seconds
from harness.report import Row
from stock.jvm import compile_jar

from modes import inputs

LARGE_BYTES = 1 << 30
ITERATIONS = 10
PAGES = 1000
QUICK = {"LARGE_BYTES": 1 << 20, "ITERATIONS": 1}
ROUNDS = 3
REFERENCE = "Hadoop's engine"


class Program(NamedTuple):
    jar: pathlib.Path
    name: str
    arguments: Sequence[object]  # The output folder follows them.
    results: str = "part-*"


def examples_jar(class_path: str) -> pathlib.Path:
    folder = next(pathlib.Path(entry).parent for entry in class_path.split(":") if entry.endswith("mapreduce/*"))
    return next(folder.glob("hadoop-mapreduce-examples-*.jar"))


def measure(bench: Bench) -> list[Row]:
    with Cluster(bench) as cluster:
        class_path = cluster.tusk("classpath").stdout.strip()
        examples = examples_jar(class_path)
        page_rank = compile_jar(bench, class_path, "PageRank.java")
        write_inputs(bench, cluster)
        tiny = beside_hadoops_engine(bench, cluster, Program(examples, "wordcount", ["/graph"]))
        chain = Program(page_rank, "PageRank", [ITERATIONS, "/graph"], f"{ITERATIONS}/part-*")
        rows = [
            processor_row("a tiny job, processor time", tiny, 0.12),
            Row("the same, wall time", each("wall_s", tiny[0]), "s", each("wall_s", tiny[1]), REFERENCE, at_most=3),
        ]
        for what, program, goal in [
            ("ten chained PageRank jobs", chain, 0.05),
            ("word count of 1 GB", Program(examples, "wordcount", ["/text"]), 0.33),
            ("TeraSort of 1 GB", Program(examples, "terasort", ["/records"]), 0.5),
        ]:
            rows.append(processor_row(f"{what}, processor time", beside_hadoops_engine(bench, cluster, program), goal))
        return rows


def write_inputs(bench: Bench, cluster: Cluster) -> None:
    inputs.text(bench, cluster, LARGE_BYTES).unlink()
    cluster.job("teragen", LARGE_BYTES // 100, "/records")
    choose = random.Random(1)
    graph = bench.new_folder("graph") / "graph"
    links = (",".join(map(str, choose.sample(range(PAGES), 5))) for _ in range(PAGES))
    graph.write_text("".join(f"{page}\t1000000 {text}\n" for page, text in enumerate(links)))
    cluster.dfs("-put", graph, "/graph")


def processor_row(what: str, sides: list[list[dict[str, float]]], goal: float) -> Row:
    return Row(what, each("cpu_s", sides[0]), "s", each("cpu_s", sides[1]), REFERENCE, ratio_at_most=goal)


def beside_hadoops_engine(bench: Bench, cluster: Cluster, program: Program) -> list[list[dict[str, float]]]:
    digests = set()

    def side(on_tusks_engine: bool) -> dict[str, float]:
        cost = run_jar(cluster, program, on_tusks_engine)
        digests.add(digest_of_results(bench, cluster, program))
        return cost

    sides = bench.pairs(functools.partial(side, True), functools.partial(side, False), rounds=ROUNDS)
    if len(digests) > 1:
        raise Failed(f"the runs of {program.name} have written different results")
    return sides


def run_jar(cluster: Cluster, program: Program, on_tusks_engine: bool) -> dict[str, float]:
    cluster.dfs("-rm", "-r", "-f", "-skipTrash", "/out")
    daemons = list(cluster.daemons().values())
    before = processor_seconds(daemons)
    engine = f"-Dtusk.java.engine={str(on_tusks_engine).lower()}"
    cost: dict[str, float] = cluster.measured("jar", program.jar, program.name, engine, *program.arguments, "/out")
    cluster.wait_for_containers()
    cost["cpu_s"] = cost["user_s"] + cost["system_s"] + processor_seconds(daemons) - before
    return cost


def digest_of_results(bench: Bench, cluster: Cluster, program: Program) -> str:
    folder = bench.new_folder("results")
    cluster.dfs("-getmerge", f"/out/{program.results}", folder / "all")
    with open(folder / "all", "rb") as results:
        digest = hashlib.file_digest(results, "sha1").hexdigest()
    shutil.rmtree(folder)
    return digest
