"""file_exchange.py write|read FOLDER: a stream's output, which stock Spark and Tusk each write for the other."""

import shutil
import sys
from pathlib import Path

from pyspark.sql import SparkSession

BATCHES = 8
KEYS = ["a b", "50%/+:", None]
spark = SparkSession.builder.getOrCreate().newSession()
folder = Path(sys.argv[2]).absolute()
output = folder / "the output"


def write():
    spark.conf.set("spark.sql.streaming.fileSink.log.compactInterval", 3)
    spark.conf.set("spark.sql.streaming.minBatchesToRetain", 2)
    (folder / "in").mkdir(parents=True)
    for n in range(BATCHES):
        (folder / f"in/{n}").write_text(f"{n},{KEYS[n % len(KEYS)] or ''}\n")
    rows = spark.readStream.option("maxFilesPerTrigger", 1).csv(f"{folder}/in", "n INT, k STRING")
    writer = rows.writeStream.partitionBy("k").trigger(availableNow=True)
    writer.start(str(output), checkpointLocation=f"{folder}/checkpoint").awaitTermination()
    file = next(output.glob("*/part-*"))
    shutil.copy(file, file.with_name("part-uncommitted.parquet"))


def read():
    batch = spark.read.parquet(str(output))
    writer = spark.readStream.schema(batch.schema).parquet(str(output)).writeStream.trigger(availableNow=True)
    writer.start(format="memory", queryName="exchanged").awaitTermination()
    for frame in (batch, spark.table("exchanged")):
        rows = sorted(frame.collect())
        assert rows == [(n, KEYS[n % len(KEYS)]) for n in range(BATCHES)], rows


{"write": write, "read": read}[sys.argv[1]]()
