"""How long do k-means over cached points, a sort by key and a join take as RDD programs in C++, beside
the same programs in Java on Spark?

Spark is that of tests/compat/install.sh; it needs a JDK. It runs as local[*] with 8 GB, Kryo and the
parallel collector on local files, and its start is not counted. Ours are whole jobs on the DFS of one worker
with as much memory and as many tasks at a time. Both must give the same results.
"""
import os
import pathlib
import re
import shutil
import zlib
from typing import Any

from harness.cluster import Cluster
from harness.measure import Failed, median, median_ratio, run
from harness.report import Row
from modes import inputs

POINTS = 5_000_000
LINES = 10_000_000
ITERATIONS = 10
# Unless it is told otherwise, a runner leaves one core of its worker free.
SETTINGS = {"dfs.replication": 1, "yarn.nodemanager.resource.memory-mb": 16384, "tusk.runner.vcores": os.cpu_count()}


class Spark:
    def __init__(self, bench: Any) -> None:
        home = os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache"))
        cache = pathlib.Path(os.environ.get("TUSK_COMPAT_CACHE", f"{home}/tusk-compat"))
        found = sorted(cache.glob("venv/lib/*/site-packages/pyspark"))
        if not found:
            raise Failed(f"no Spark below {cache}: run tests/compat/install.sh")
        self.home = found[0]
        self.folder = bench.new_folder("spark")
        self.jar = self.folder / "programs.jar"
        run(["javac", "-proc:none", "-cp", self.home / "jars/*", "-d", self.folder / "classes",
             bench.root / "bench/rdd/SparkPrograms.java"])
        run(["jar", "cf", self.jar, "-C", self.folder / "classes", "."])

    def run(self, *args: Any) -> str:
        settings = ["spark.ui.enabled=false", "spark.driver.host=127.0.0.1", f"spark.local.dir={self.folder}",
                    "spark.serializer=org.apache.spark.serializer.KryoSerializer",
                    "spark.hadoop.fs.defaultFS=file:///", f"spark.hadoop.fs.local.block.size={128 << 20}"]
        return str(run([self.home / "bin/spark-submit", "--master", "local[*]", "--driver-memory", "8g",
                        "--driver-java-options", "-XX:+UseParallelGC",
                        *[word for setting in settings for word in ("--conf", setting)],
                        "--class", "SparkPrograms", self.jar, *args],
                       env=dict(os.environ, SPARK_HOME=str(self.home), SPARK_LOCAL_IP="127.0.0.1")).stdout)


def figures(name: str, output: str) -> list[float]:
    return [float(text) for text in re.findall(rf"^{name} (\S+)$", output, re.MULTILINE)]


def row(what: str, ours: list[float], spark: list[float], at_most: float) -> Row:
    return Row(what, median(ours), "s", median(spark), "Spark", ratio=median_ratio(ours, spark),
               ratio_at_most=at_most)


def k_means(bench: Any, cluster: Any, spark: Spark) -> Row:
    local = inputs.points(bench, cluster, POINTS, 4)[0].parent
    jobs, outputs = bench.pairs(
        lambda: cluster.job(bench.references / "bench_rdd_programs", "kmeans", "/points", ITERATIONS),
        lambda: spark.run("kmeans", local, ITERATIONS))
    centers = zip(figures("center", jobs[0].output), figures("center", outputs[0]))
    if sum(abs(a - b) < 1e-5 for a, b in centers) != 10:
        raise Failed("the centers of k-means differ from Spark's")
    return row("k-means, 5 M cached points, a later iteration", [job.later_iterations() for job in jobs],
               [median(figures("iteration", output)[1:]) for output in outputs], 0.33)


def checksum(folder: pathlib.Path, in_order: bool) -> int:
    """Returns a checksum of the lines of an output, and removes it."""
    total = 0
    for path in sorted(folder.glob("part-*")):
        with open(path, "rb") as lines:
            for line in lines:
                total = zlib.crc32(line, total) if in_order else total + zlib.crc32(line)
    shutil.rmtree(folder)
    return total


def shuffle(bench: Any, cluster: Any, spark: Spark, name: str, steps: list[int]) -> Row:
    """Runs the sort or the join on one input for each step."""
    program = bench.references / "bench_rdd_programs"
    paths = [f"/{name}{step}" for step in steps]
    for step, path in zip(steps, paths):
        cluster.job(program, "pairs", LINES // len(steps), step, path)
    local = [inputs.fetched(bench, cluster, path)[0].parent for path in paths]
    output = spark.folder / "out"

    def ours() -> Any:
        cluster.dfs("-rm", "-r", "-f", "-skipTrash", "/out")
        return cluster.job(program, name, *paths, "/out").seconds

    def theirs() -> float:
        shutil.rmtree(output, ignore_errors=True)
        return figures("seconds", spark.run(name, *local, output))[0]

    our_times, their_times = bench.pairs(ours, theirs)
    expected = checksum(output, name == "sort")
    if not expected or checksum(inputs.fetched(bench, cluster, "/out")[0].parent, name == "sort") != expected:
        raise Failed(f"the {name} differs from Spark's")
    cluster.dfs("-rm", "-r", "-skipTrash", "/out", *paths)
    for folder in local:
        shutil.rmtree(folder)
    return row(f"{name} by key, 1 GB of text to text", our_times, their_times, 0.5)


def measure(bench: Any) -> list[Row]:
    spark = Spark(bench)
    with Cluster(bench, workers=1, settings=SETTINGS) as cluster:
        return [k_means(bench, cluster, spark), shuffle(bench, cluster, spark, "sort", [1]),
                shuffle(bench, cluster, spark, "join", [1, 7919])]
