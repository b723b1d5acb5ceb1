"""Sail reads CSV without importing pandas, and a function of the program that runs later notices nothing of that."""

from pathlib import Path

import pandas as pd
import pyarrow as pa
import pytest
from pyspark.sql import SparkSession
from pyspark.sql import functions as F
from tusk._tables.formats.columns import as_numpy
from tusk._tables.sail import server
from variants import PATH

CONF = {
    "spark.master": "local[2]",
    "spark.hadoop.fs.defaultFS": "file:///",
    "spark.tusk.sql.testPath": "small",
    "spark.tusk.sql.smallInput": "1k",
    "spark.sql.files.maxPartitionBytes": "500k",
    "spark.sql.session.timeZone": "Europe/Berlin",
    "spark.sql.legacy.timeParserPolicy": "CORRECTED",
}
ROWS = 50_000
on_one_path = pytest.mark.skipif(PATH != "small", reason="it chooses its own path")


def has_loaded_pandas():
    processes = [each._process.pid for each in server._servers if each.alive()]
    return any("pandas/_libs" in Path(f"/proc/{pid}/maps").read_text() for pid in processes)


@pytest.fixture
def spark_after_csv(submitted):
    lines = (f"{at},2024-03-31 01:00:00,{at}.5,{'' if at % 2 else '2024-01-01 00:00:00'}\n" for at in range(ROWS))
    Path("trips.csv").write_text("id,start,fare,end\n" + "".join(lines))
    with SparkSession.builder.config(map=CONF).getOrCreate() as spark:
        trips = spark.read.csv("trips.csv", header=True, inferSchema=True)
        totals = trips.groupBy(F.hour("start")).agg(F.count("end"), F.max("fare")).collect()
        assert totals == [(1, ROWS // 2, ROWS - 0.5)]
        assert trips.orderBy(F.desc("fare")).first().id == ROWS - 1
        assert not has_loaded_pandas()
        yield spark


@on_one_path
@pytest.mark.sample
def test_arrow_knows_the_values_of_pandas_in_a_later_function(spark_after_csv):
    @F.udf("string")
    def converted(_):
        series = pa.array(pd.Series([1.0, float("nan")]))
        missing = pa.array([pd.NA, pd.NaT], from_pandas=True)
        return f"{series.null_count} {missing.null_count} {type(pa.scalar(1, pa.timestamp('ns')).as_py()).__name__}"

    # With this input it runs in the process with one thread, which has read the first rows of the file.
    spark_after_csv.read.csv("trips.csv").first()
    assert spark_after_csv.range(1).select(converted("id")).first()[0] == "1 2 Timestamp"


@on_one_path
def test_sail_finds_pandas_for_a_later_function(spark_after_csv):
    spark_after_csv.read.csv("trips.csv").first()
    doubled = F.pandas_udf(lambda series: series * 2, "long")
    assert spark_after_csv.range(3, 4).select(doubled("id")).first()[0] == 6


@on_one_path
def test_a_reader_that_needs_pandas_loads_it(spark_after_csv):
    rows = spark_after_csv.read.csv("trips.csv", "id int")  # The header is no number.
    assert rows.agg(F.count("id")).collect() == [(ROWS,)]
    assert has_loaded_pandas()


@pytest.mark.parametrize("kind", [pa.int32(), pa.int64()])
@pytest.mark.parametrize("values", [[], [None], [1, -2, 3], [1, None, -(2**31), None]])
def test_integers_become_numpys_as_by_arrow(kind, values):
    whole = pa.array(values, kind)
    for array in whole, whole[1:], whole[1:-1]:
        assert as_numpy(array).tolist() == array.fill_null(0).to_numpy().tolist()
