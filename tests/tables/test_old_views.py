"""Calls that Spark rejects fail in programs, but a view that a release stored with them gives the rows that it gave."""

import pytest
from variants import ANSI, IS_HIVE, pinned

from tusk._tables.catalog.store import Table
from tusk._tables.syntax.type_names import parse_schema

pytestmark = pytest.mark.skipif(IS_HIVE, reason="hive has rules of its own")
ANSWERS = {
    "greatest(DATE'2023-05-06', '2024-01-01')": "2024-01-01",
    "least(10, '9')": "9",
    "to_json('a')": '"a"',
    "map('a', 1, 'b', 2) = map('b', 2, 'a', 1)": "true",
    "array(map('a', 1)) <=> array(map('a', 2))": "false",
    "map('a', 1) IN (map('a', 2), map('b', 1))": "false",
    "xxhash64(map('a', 0L, 'b', 2L))": "-5624088956185745435",
    "parse_url('http://h/a[1]', 'PATH')": "/a[1]",
    "array_union(array(1), NULL)": None,
    "'1' + NULL": None,
    "7.5D div 2": "3",
    "flatten(array(1))": "[1]",
    "concat_ws('-', 'a', struct(1, 'x'))": "a-{1, x}",
    "sha2(1, 256) = sha2('1', 256)": "true",
    "unix_millis(timestamp_millis('1600000000000'))": "1600000000000",
    "time_trunc('minute', TIMESTAMP'2021-03-04 05:06:07')": "05:06:00",
    "variant_get(named_struct('a', 1), '$.a', 'int')": "1",
}


@pytest.fixture(autouse=True)
def _ansi(spark):
    with pinned(ANSI, "true"):
        yield


def old_view(spark, call):
    query = f"SELECT CAST({call} AS string) AS c FROM range(0, 1, 1, 1)"
    view = Table("default", "old", parse_schema("c string"), query=query, query_columns=["c"])
    spark.sql("DROP VIEW IF EXISTS old")
    spark._tables.tables.catalog.store.add_table(view)
    return spark.table("old")


@pytest.mark.parametrize("call", ANSWERS)
def test_only_an_old_view_answers(spark, call):
    assert old_view(spark, call).first().c == ANSWERS[call]
    with pytest.raises(Exception, match="DATATYPE_MISMATCH|INVALID_URL"):
        spark.sql(f"SELECT {call} FROM old").collect()


def test_only_an_old_view_keeps_its_seeded_uuids(spark):
    assert old_view(spark, "uuid(7)").first().c == "dd27b8f2-338d-4455-a70d-7ff22ccec968"
    spark.sql("CREATE OR REPLACE VIEW old AS SELECT uuid(7) AS c FROM range(0, 1, 1, 1)")
    assert spark.table("old").first().c == spark.sql("SELECT uuid(7) FROM range(0, 1, 1, 1)").first()[0]
