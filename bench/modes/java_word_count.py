"""How long does Hadoop's own word count take as an unchanged jar on Tusk, beside a stock Hadoop cluster?

It needs `tusk install hadoop`, with this build's `tusk`.
"""

from harness.bench import Bench, stock
from harness.cluster import Cluster
from harness.measure import Failed
from harness.report import Row
from stock.hadoop import Hadoop

from modes import inputs
from modes.java_jobs import Program, examples_jar, run_jar

TEXT_BYTES = 256 << 20
QUICK = {"TEXT_BYTES": 1 << 20}
ROUNDS = 3


def measure(bench: Bench) -> list[Row]:
    with Cluster(bench) as cluster:
        class_path = cluster.tusk("classpath").stdout.strip()
        program = Program(examples_jar(class_path), "wordcount", ["/text"])
        text = inputs.text(bench, cluster, TEXT_BYTES)
        with Hadoop(bench, files={"/text": text}) as hadoop:
            ours, theirs = bench.turns(
                lambda: run_jar(cluster, program, True)["wall_s"],
                stock(lambda: hadoop.word_count("/text", "/out")),
                rounds=ROUNDS,
            )
            if theirs and hadoop.dfs("-cat", "/out/part-*").stdout != cluster.dfs("-cat", "/out/part-*").stdout:
                raise Failed("Hadoop counts the words differently")
    return [Row("word count of 256 MB, wall time", ours, "s", hadoop=theirs)]
