"""s3_exchange.py ENDPOINT [write|check]...: the same table in each format, on stock Spark or on Tusk."""

import sys

from pyspark.sql import SparkSession
from servers.s3 import ACCESS_KEY, SECRET_KEY

PLAIN = [
    *(f"CAST(id - 2 AS {kind})" for kind in ("boolean", "int", "bigint", "float", "double")),
    "12345678901234567890.123456789012345678BD",
    "'é, \"' || id",
    "DATE '2024-02-29'",
    "TIMESTAMP '2024-03-01 20:00:00.125'",
]
SMALL_INTEGERS = ["-128Y", "32767S"]
LOCAL_TIME = "TIMESTAMP_NTZ '2024-03-10 02:30:00'"
OTHERS = ["X'00FF'", "array(id, NULL)", "map('a', id)", "named_struct('a', id, 'b', array('c'))"]
INTERVAL = "INTERVAL '1 02:03:04' DAY TO SECOND"
VALUES = {
    "text": ["'line ' || id"],
    "csv": [*PLAIN, *SMALL_INTEGERS, LOCAL_TIME],
    "json": [*PLAIN, *SMALL_INTEGERS, LOCAL_TIME, *OTHERS],
    "orc": [*PLAIN, *SMALL_INTEGERS, LOCAL_TIME, *OTHERS],
    "avro": [*PLAIN, LOCAL_TIME, *OTHERS],  # It stores smaller integers as int.
    "parquet": [*PLAIN, *SMALL_INTEGERS, LOCAL_TIME, *OTHERS, INTERVAL],
}


def table_for(spark, format):
    rows_with_values = "true" if format == "text" else "id > 0"
    columns = [f"if({rows_with_values}, {value}, NULL) AS c{at}" for at, value in enumerate(VALUES[format])]
    return spark.range(0, 4, 1, 1).selectExpr(*columns, "'a b+/=%' || id % 2 AS k")


def check(spark, format, path):
    expected = table_for(spark, format)
    found = spark.read.load(path, format, expected.schema if format in ("text", "csv", "json") else None)
    assert found.dtypes == expected.dtypes, (path, found.dtypes)
    assert sorted(map(str, found.collect())) == sorted(map(str, expected.collect())), (path, found.collect())


def main(endpoint, *steps):
    spark = SparkSession.builder.getOrCreate()
    keys = {"endpoint": endpoint, "endpoint.region": "us-east-1", "access.key": ACCESS_KEY, "secret.key": SECRET_KEY}
    for key, value in keys.items():
        spark.sparkContext._jsc.hadoopConfiguration().set(f"fs.s3a.bucket.exchange.{key}", value)
    for step in steps:
        for format in VALUES:
            path = f"s3a://exchange/{format}"
            if step == "write":
                table_for(spark, format).write.save(path, format, "overwrite", "k")
            else:
                check(spark, format, path)


main(*sys.argv[1:])
