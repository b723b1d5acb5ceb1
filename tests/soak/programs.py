"""The PySpark programs of the workloads and disturbances: programs.py FUNCTION [ARGUMENT]..."""

import contextlib
import os
import random
import re
import signal
import sqlite3
import sys
import tempfile
import time
from pathlib import Path

from pyspark import SparkContext


def context():
    sc = SparkContext("yarn")
    print("submitted", sc.applicationId, file=sys.stderr)
    return sc


def slowly(records):
    time.sleep(2)
    return records


def shuffle_by_chance():
    """A map task that runs again sends its records elsewhere."""
    numbers = context().range(30_000, numSlices=4).keyBy(lambda n: random.randrange(1000)).partitionBy(5).values()
    dealt = numbers.cache().repartition(8).mapPartitions(slowly).collect()
    print(len(dealt), len(set(dealt)))


def number_and_split():
    """Each action must see the records in the same order."""
    keys = context().range(60_000, numSlices=4).map(lambda n: str(n % 30_000).zfill(500)).distinct(3)
    parts = keys.zipWithIndex().randomSplit([1, 1])
    pairs = [pair for part in parts for pair in part.mapPartitions(slowly).collect()]
    print(len(pairs), len(set(dict(pairs).values())))


def change_cached_arrays():
    """Each pass changes the arrays that it has mapped, which the next one must not see."""
    sc = context()
    import numpy

    blocks = sc.range(30, numSlices=3).map(lambda _: numpy.zeros(100_000, int)).cache()
    changed = blocks.mapPartitions(slowly).map(lambda block: numpy.add(block, 1, out=block)[::100].sum())
    print(changed.sum(), changed.sum())


def collect_megabytes():
    """Each task's result takes several frames, and a runner's tasks send theirs at the same time."""

    def record(number):
        return random.Random(number).randbytes(128 << 10)

    collected = context().range(128, numSlices=8).map(record).collect()
    print(collected == [record(number) for number in range(128)])


def count_when_told(path):
    sc = context()
    print("ready", flush=True)
    input()
    print(sc.textFile(path).count())


def deal_out_keys(how, value_bytes):
    """The values fit into a large runner and spill in a small one. The last stage is slow, to be interrupted."""
    pages = context().range(30_000, numSlices=4).map(lambda n: (f"page-{n}", str(n).zfill(int(value_bytes))))
    by_key = pages.reduceByKey(max, 1) if how == "reduce" else pages.groupByKey(1)
    keys = by_key.keys().repartition(8).mapPartitions(slowly).collect()
    print(len(keys), len(set(keys)))


def overwrite_a_table(folder):
    """The table is large enough to be read on the workers."""
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    spark.range(100_000).selectExpr("id % 3 AS part", "sha2(string(id), 512) AS text").write.json(f"{folder}/in")
    for _ in range(2):
        spark.read.json(f"{folder}/in").write.parquet(f"{folder}/out", "overwrite", "part")
    print(*spark.read.parquet(f"{folder}/out").selectExpr("count(*)", "count(DISTINCT hash(text), text)").first())


def create_delta_table(folder):
    from pyspark.sql import SparkSession

    rows = SparkSession(context()).range(50_000).selectExpr("id", "0 AS a", "0 AS b", "sha2(string(id), 512) AS text")
    rows.write.save(f"{folder}/table", "delta", "ignore")


def merge_into_delta(folder, column):
    from delta import DeltaTable
    from delta.exceptions import DeltaConcurrentModificationException
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    spark.conf.set("spark.tusk.sql.testPath", "stages")
    table = DeltaTable.forPath(spark, f"{folder}/table")
    for _ in range(3):
        merge = table.alias("t").merge(spark.range(50_000).alias("s"), "t.id = s.id")
        merge = merge.whenMatchedUpdate(set={column: f"t.{column} + 1"})
        while True:
            with contextlib.suppress(DeltaConcurrentModificationException):
                merge.execute()
                break
    with contextlib.suppress(DeltaConcurrentModificationException):
        table.optimize().executeZOrderBy("id", "text")
    print(*table.toDF().selectExpr(f"min({column})", f"max({column})", "count(*)").first())


def query_a_cached_table(folder):
    """The workers hold its rows, and may be lost between two queries."""
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    spark.range(100_000).selectExpr("id", "sha2(string(id), 512) AS text").write.json(f"{folder}/in")
    table = spark.read.json(f"{folder}/in").cache()
    for _ in range(3):
        print(*table.selectExpr("count(text)", "count(DISTINCT id)").first(), len(table.take(5)))
        time.sleep(1)


def query_large_tables(folder, query):
    """Prints the number of wrong rows, and that of all. Tiny partitions give each shuffle many tasks."""
    from pyspark.sql import SparkSession, Window
    from pyspark.sql import functions as F

    spark = SparkSession(context())
    spark.conf.set("spark.sql.adaptive.advisoryPartitionSizeInBytes", "4m")
    count = 200_000
    columns = f"id * 7919 % {count} AS n", "sha2(string(n), 512) AS text"  # Each n occurs once.
    spark.range(0, count, numPartitions=4).selectExpr(*columns).write.parquet(f"{folder}/in")
    table = spark.read.parquet(f"{folder}/in")
    if query == "join":
        following = table.selectExpr("n - 1 AS n", "text AS next")
        rows = table.join(following, "n", "left")
        is_right = f"next <=> if(n + 1 < {count}, sha2(string(n + 1), 512), NULL) AND text = sha2(string(n), 512)"
    elif query == "sort":
        table.orderBy(F.desc("n")).write.parquet(f"{folder}/out")
        files = sorted(spark.read.parquet(f"{folder}/out").inputFiles())
        found = [row.n for file in files for row in spark.read.parquet(file).select("n").collect()]
        return print(sum(n != count - 1 - at for at, n in enumerate(found)), len(found))
    elif query == "window":
        rows = table.withColumn("previous", F.lag("text").over(Window.partitionBy(F.col("n") % 50).orderBy("n")))
        is_right = "previous <=> if(n >= 50, sha2(string(n - 50), 512), NULL)"
    elif query == "early_join":  # The small table's keys filter the scan below the grouping.
        spark.range(4).selectExpr("id AS k", "id % 2 AS odd").write.parquet(f"{folder}/small")
        groups = table.withColumn("k", F.col("n") % 4).groupBy("k", "n").agg(F.max("text").alias("text"))
        small = spark.read.parquet(f"{folder}/small")
        rows = groups.join(small.where("odd = 0"), "k").union(groups.join(small.where("odd = 1"), "k"))
        is_right = "odd = n % 2 AND text = sha2(string(n), 512)"
    elif query == "frames":
        frame = Window.partitionBy(F.col("n") % 50).orderBy("n").rowsBetween(-99, 0)
        rows = table.withColumn("mean", F.avg("n").over(frame))
        is_right = "mean = n - 25 * least(n div 50, 99) AND text = sha2(string(n), 512)"
    elif query == "functions":
        urls = table.selectExpr("n", "text", "format_string('http://host/%08d?q=%s', n, text) AS url")
        rows = urls.repartition(6, "n")
        is_right = "parse_url(url, 'QUERY', 'q') = text AND int(regexp_extract(url, '(?<=host/)[0-9]+', 0)) = n"
    elif query == "duplicates":  # Both reads of the files must give each row the same place.
        table.write.parquet(f"{folder}/twice")
        table.write.parquet(f"{folder}/twice", "append")
        rows = spark.read.parquet(f"{folder}/twice").dropDuplicates(["n"])
        is_right = "text = sha2(string(n), 512)"
    else:  # A partition that is computed again must have the ids that the stored keys have.
        keyed = table.repartition(6, "text").withColumn("key", F.monotonically_increasing_id()).cache()
        keyed.select("n", F.col("key").alias("stored")).write.parquet(f"{folder}/keys")
        time.sleep(3)
        rows = keyed.join(spark.read.parquet(f"{folder}/keys"), "n")
        is_right = "key = stored AND text = sha2(string(n), 512)"
    print(*rows.selectExpr(f"count_if(({is_right}) IS NOT TRUE)", "count(*)").first())


def follow_changing_sources(folder):
    """A view of a folder and an RDD of a database are made once, and asked after each change."""
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    spark.range(1000).write.parquet(f"{folder}/visits")
    spark.sql(f"CREATE TEMP VIEW visits AS SELECT * FROM parquet.`{folder}/visits`")
    with tempfile.NamedTemporaryFile(suffix=".db") as file:
        database = sqlite3.connect(file.name, isolation_level=None)
        database.executescript("CREATE TABLE outbox (id INTEGER); INSERT INTO outbox VALUES (1)")
        outbox = spark.read.jdbc(f"jdbc:sqlite:{file.name}", "outbox").rdd.mapPartitions(slowly)
        for _ in range(3):
            print(spark.table("visits").count(), outbox.repartition(4).count())
            spark.range(1000).write.parquet(f"{folder}/visits", "append")
            database.execute("INSERT INTO outbox VALUES (1)")


def archive_a_log(folder):
    """Splits a log in Latin-1 by a pattern. One part replaces the log, and the other is then written from the old rows."""
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    lines = spark.read.text(f"{folder}/log").distinct()
    is_new = lines.value.rlike(r"(?<=\s)\d*[02468]\Z")
    lines.where(is_new).write.mode("overwrite").text(f"{folder}/log")
    lines.where(~is_new).write.text(f"{folder}/archive")


def fit_twice(folder, algorithm):
    """The first fit runs in this process, where nothing disturbs it. The second runs on the workers."""
    from pyspark.ml import classification, clustering, recommendation, regression
    from pyspark.ml.functions import array_to_vector
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    estimator = {
        "logistic": classification.LogisticRegression(maxIter=30),
        "forest": classification.RandomForestClassifier(seed=1),
        "boosting": regression.GBTRegressor(maxIter=5, seed=1),
        "kmeans": clustering.KMeans(k=8, seed=1),
        "als": recommendation.ALS(ratingCol="label", seed=1),
    }[algorithm]
    values = ["id % 499 AS user", "id % 101 AS item", "array(sin(id), cos(id / 3), id % 7) AS x"]
    rows = spark.range(0, 20_000, numPartitions=4).selectExpr(*values, "int(x[0] + x[1] > sin(id * id)) AS label")
    rows = rows.withColumn("features", array_to_vector("x"))
    expected = estimator.fit(rows)
    spark._tables.tables.executor.small_bytes = 200_000  # More than the range, and less than its blocks.
    estimator.fit(rows).save(f"{folder}/model")
    output = "probability" if expected.hasParam("probabilityCol") else "prediction"
    for model in (expected, expected.load(f"{folder}/model")):
        found = [row[output] for row in model.transform(rows.limit(500)).collect()]
        print(sum(at * (each[0] if output == "probability" else each) for at, each in enumerate(found)))


def stream_counts(folder):
    """Counts the distinct numbers of each window. The files are large enough to be read on the workers."""
    from pyspark.sql import SparkSession
    from pyspark.sql.functions import timestamp_seconds, window

    spark = SparkSession(context())
    lines = spark.readStream.option("maxFilesPerTrigger", 1).csv(f"{folder}/in", "second long, filler string")
    events = lines.select(timestamp_seconds("second").alias("time")).withWatermark("time", "0 seconds")
    counts = events.dropDuplicates().groupBy(window("time", "1000 seconds")).count()
    writer = counts.writeStream.trigger(availableNow=True)
    writer.start(f"{folder}/out", checkpointLocation=f"{folder}/checkpoint").awaitTermination()
    print(*(row["count"] for row in spark.read.parquet(f"{folder}/out").collect()))


def count_versions(path):
    """Each line names its file's version. A job may fail because the file is replaced, but must not see two."""
    from pyspark.sql import SparkSession

    spark = SparkSession(context())
    lines = spark.sparkContext.textFile(path, 4)
    table = spark.read.text(path)
    for count in [lines.countByValue, table.distinct().collect] * 3:
        try:
            print(len(count()))
        except Exception as error:
            if not re.search("was replaced|does not exist", str(error)):
                raise


def open_a_session():
    from pyspark.sql import SparkSession

    SparkSession(context()).range(1).count()


def visit(seconds):
    context().range(100).keyBy(bool).reduceByKey(max).collect()
    time.sleep(int(seconds))


def crash(victim):
    """Each task ends its Python worker or its runner by a signal."""

    def task(_):
        pid = os.getpid()
        while victim == "runner" and "python" in Path(f"/proc/{pid}/comm").read_text():
            pid = int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
        os.kill(pid, signal.SIGKILL)
        time.sleep(60)

    context().range(3, numSlices=3).foreach(task)


globals()[sys.argv[1]](*sys.argv[2:])
