"""Which records are malformed depends on the parsed columns. All reads of one input in a query must agree on them."""

import pytest
from pyspark.sql import Observation, Window
from pyspark.sql import functions as F

SPARK_CONF = {"spark.tusk.sql.testPath": "stages"}
SCHEMA = "id int, pieces int, amount int"
# Of ten records, the fourth has no number of pieces.
TEXTS = {
    "csv": "".join(f"{n},{'n/a,1000' if n == 3 else '2,1'}\n" for n in range(10)),
    "json": "".join(
        '{"id":%d,"pieces":%s,"amount":%d}\n' % ((n, "[]", 1000) if n == 3 else (n, 2, 1)) for n in range(10)
    ),
}


@pytest.fixture(scope="module", params=TEXTS)
def read(request, spark, scratch):
    (scratch / request.param).write_text(TEXTS[request.param])
    return lambda **options: spark.read.load(f"file:{scratch}/{request.param}", request.param, **options)


@pytest.fixture(scope="module")
def sales(read):
    return read(schema=SCHEMA, mode="DROPMALFORMED")


def test_a_window_has_only_the_rows_that_stay(sales):
    rows = sales.select("pieces", F.sum("amount").over(Window.partitionBy()), F.ntile(9).over(Window.orderBy("id")))
    assert rows.collect() == [(2, 9, tile) for tile in range(1, 10)]


def test_a_window_and_a_sort_see_the_corrupt_records(read):
    rows = read(schema=f"{SCHEMA}, _corrupt_record string")
    counted = rows.select("id", "pieces", F.count("_corrupt_record").over(Window.partitionBy()))
    assert counted.orderBy(F.desc("_corrupt_record")).collect()[0] == (3, None, 1)


def test_percentiles_have_the_same_rows(sales):
    assert sales.agg(F.percentile("amount", 1.0), F.median("pieces"), F.count("id")).first() == (1, 2, 9)


def test_the_functions_of_a_subquery_have_the_same_rows(spark, sales):
    query = "SELECT (SELECT sum(amount) / count(pieces) + n FROM {sales}) FROM range(1) AS t(n)"
    assert spark.sql(query, sales=sales).first() == (1,)


def test_tail_and_frequent_items_count_only_the_rows_that_stay(sales):
    assert [row.id for row in sales.tail(2)] == [8, 9]
    assert sales.freqItems(["pieces", "amount"], 0.01).first() == ([2], [1])


def test_an_observation_counts_only_the_rows_that_stay(sales):
    observation = Observation()
    assert len(sales.observe(observation, F.sum("amount").alias("total")).collect()) == 9
    assert observation.get == {"total": 9}
