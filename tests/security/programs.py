"""programs.py NAME...: clients that read the file `text` in alice's home, which has 1,000 lines of ten kinds."""

import os
import sys
from pathlib import Path

TEXT = Path("text").read_bytes()


def hdfs_native():
    import hdfs_native

    client = hdfs_native.Client("hdfs://node1:8020")
    with client.create("/user/alice/native") as out:
        out.write(TEXT)
    assert client.read("/user/alice/native").read() == TEXT


def fsspec():
    import fsspec

    files = fsspec.filesystem(
        "webhdfs",
        host="node1",
        port=9870,
        token=Path("needles/token-in-url").read_text(),
        use_https=os.environ["MODE"] == "encrypted",
    )
    files.pipe("/user/alice/fsspec", TEXT)
    assert files.cat("/user/alice/fsspec") == TEXT


def libhdfs():
    import pyarrow.fs

    files = pyarrow.fs.HadoopFileSystem("default")
    with files.open_output_stream("/user/alice/arrow") as out:
        out.write(TEXT)
    assert files.open_input_stream("/user/alice/arrow").read() == TEXT


def session():
    from pyspark.sql import SparkSession

    return SparkSession.builder.getOrCreate()


def rdds():
    lines = session().sparkContext.textFile("text", 4)
    assert sorted(lines.repartition(3).collect()) == sorted(TEXT.decode().splitlines())


def tables():
    spark = session()
    spark.read.text("text").repartition(4).groupBy("value").count().write.csv("table")
    assert [row[1] for row in spark.read.csv("table").collect()] == ["100"] * 10


def training():
    from pyspark.ml import Pipeline, PipelineModel
    from pyspark.ml.classification import NaiveBayes
    from pyspark.ml.feature import CountVectorizer, StringIndexer

    rows = session().read.text("text").selectExpr("value", "array(value) AS words")
    labels = StringIndexer(inputCol="value", outputCol="label")
    features = CountVectorizer(inputCol="words", outputCol="features")
    Pipeline(stages=[labels, features, NaiveBayes()]).fit(rows).save("model")
    assert PipelineModel.load("model").transform(rows).where("label = prediction").count() == 1000


def streams():
    spark = session()
    rows = spark.readStream.schema("line string, n int").csv("table")
    writer = rows.writeStream.option("checkpointLocation", "checkpoint").trigger(availableNow=True)
    writer.start("stream").awaitTermination()
    assert spark.read.parquet("stream").groupBy().sum("n").first()[0] == 1000


for name in sys.argv[1:]:
    globals()[name]()
