"""Strings that are not UTF-8 keep their bytes. The numbers and texts here are those of Spark 4.3."""

import glob
import random

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from pyspark.ml.feature import StringIndexer
from pyspark.sql import functions as F

from tusk._tables.formats import invalid_bytes

LINES = [b"M\xfcller", b"M\xf6ller", b"M\xfcller", b"caf\xe9 au lait", b"OH\xfba", "Mö".encode()]
ESCAPE = invalid_bytes.escaped(b"\xfc")


@pytest.fixture(scope="module")
def log(spark, scratch):
    (scratch / "log.txt").write_bytes(b"\n".join(LINES))
    return spark.read.text(f"file:{scratch}/log.txt")


def written(folder):
    return b"".join(open(name, "rb").read() for name in sorted(glob.glob(f"{folder}/part-*")))


def bytes_in(table):
    return [bytes(value) for (value,) in table.select(F.col(table.columns[0]).cast("binary")).collect()]


@pytest.mark.sample
def test_different_lines_stay_different(log, scratch):
    assert log.join(log, "value").count() == 8
    log.distinct().write.text(f"file:{scratch}/unique")
    assert sorted(written(scratch / "unique").splitlines()) == sorted(set(LINES))


def test_python_gets_replacement_characters(log, capsys):
    shown = [line.decode(errors="replace") for line in LINES]
    assert [row.value for row in log.collect()] == shown == log.toPandas().value.tolist()
    nested = log.select(F.create_map("value", F.array(F.struct("value"))))
    assert nested.first()[0] == nested.rdd.first()[0] == {shown[0]: [(shown[0],)]}
    log.show()
    assert shown[3] in capsys.readouterr().out


def test_functions_see_the_bytes(log):
    answers = {
        "length(value)": 6,
        "octet_length(value)": 6,
        "hex(substr(value, 2, 2))": "F66C",
        "hash(value)": -637242867,
        "hash(array(value))": -637242867,
        "xxhash64(value)": -5394160860344999294,
        "xxhash64(array(value))": -5394160860344999294,
        "crc32(value)": 1405937889,
        "decode(value, 'ISO-8859-1')": "Möller",
        "is_valid_utf8(value)": False,
        "hex(make_valid_utf8(value))": "4DEFBFBD6C6C6572",
        "value LIKE 'M_ller' AND value RLIKE '^M.ller$'": True,
        "regexp_replace(value, '\ufffd', '')": "Mller",
        "url_encode(value)": "M%EF%BF%BDller",
    }
    assert list(zip(answers, log.selectExpr(*answers).collect()[1])) == list(answers.items())


@pytest.mark.parametrize(
    "call",
    [
        "lower(upper(value))",
        "regexp_extract(value, '(.*)', 1)",
        "regexp_replace(regexp_replace(value, 'y', ''), '(?<=y)z', '')",
        "split(value, ';')[0]",
        "split_part(value, ';', 1)",
        "translate(value, 'y', 'z')",
        "format_string('%s', value)",
        "map_keys(str_to_map(value, ';', '='))[0]",
        "url_decode(value)",
    ],
)
def test_functions_of_javas_strings_give_what_python_collects(spark, call):
    data = b"m\xfcller \xe9\xa0: \xf0\x9f\x98x \xe0\x80"
    table = spark.createDataFrame([(data,)], "data binary").selectExpr("string(data) value")
    assert bytes_in(table.selectExpr(f"{call} result")) == [data.decode(errors="replace").encode()]


def test_udfs_with_arrow_pass_the_bytes_on(log):
    for same in F.udf(lambda line: line, useArrow=True), F.pandas_udf(lambda lines: lines, "string"):
        assert bytes_in(log.select(same("value").alias("line"))) == LINES


def test_invalid_bytes_in_a_url_are_decoded_to_replacement_characters(spark):
    urls = ["caf%E9", "%c3%a9%e9%A0+%F0%9F%98%80%F0%9F%98x%80%2B", "%E9%zz"]
    decoded = spark.createDataFrame(zip(urls), "url string").selectExpr("try_url_decode(url)").collect()
    assert [text for (text,) in decoded] == ["caf\ufffd", "é\ufffd 😀\ufffdx\ufffd+", None]
    assert spark.sql("SELECT url_decode('caf%E9')").first()[0] == "caf\ufffd"


def test_udfs_without_arrow_get_replacement_characters(log):
    text_of = F.udf(ascii, useArrow=False)
    found = log.select(text_of("value"), text_of(F.array("value")), text_of(F.struct("value"))).first()
    assert all("M\\ufffdller" in text for text in found), found


@pytest.mark.parametrize("format", ["parquet", "orc", "avro"])
def test_files_with_types_keep_the_bytes(spark, log, scratch, format):
    log.select("value", F.array("value")).toDF("value", "list").write.save(f"file:{scratch}/{format}", format)
    table = spark.read.load(f"file:{scratch}/{format}", format)
    assert bytes_in(table.where("list[0] = value")) == LINES


def test_parquet_has_the_bytes_that_spark_writes(log, scratch):
    log.write.parquet(f"file:{scratch}/raw")
    assert pq.read_table(scratch / "raw")["value"].cast(pa.binary()).to_pylist() == LINES


def test_whole_files_and_json_keep_the_bytes(spark, scratch):
    (scratch / "whole").write_bytes(text := b'{"a": "\xe9"}')
    assert bytes_in(spark.read.text(f"file:{scratch}/whole", wholetext=True)) == [text]
    for is_multiline in (False, True):
        assert bytes_in(spark.read.json(f"file:{scratch}/whole", multiLine=is_multiline)) == [b"\xe9"]


@pytest.mark.parametrize("format", ["hive-text", "hive-sequence"])
def test_hives_formats_keep_the_bytes(spark, log, scratch, format):
    log.write.save(f"file:{scratch}/{format}", format)
    assert bytes_in(spark.read.load(f"file:{scratch}/{format}", format, "line string")) == LINES


def test_csv_is_written_with_replacement_characters(log, scratch):
    log.write.csv(f"file:{scratch}/csv")
    assert written(scratch / "csv").decode().splitlines() == [line.decode(errors="replace") for line in LINES]


def test_each_line_is_a_label_of_its_own(log):
    indexed = StringIndexer(inputCol="value", outputCol="index").fit(log).transform(log)
    assert indexed.select("index").distinct().count() == len(set(LINES))


def test_any_bytes_survive_files_and_casts(spark, scratch):
    """That includes the code points which stand for invalid bytes."""
    draw = random.Random(1)
    parts = [bytes([byte]) for byte in range(32, 256)]
    parts += [ESCAPE, ESCAPE[:3], "ä€😀".encode(), b"\xed\xb2\x80"] * 20
    values = [b"".join(draw.choices(parts, k=draw.randrange(6))) for _ in range(3000)]
    (scratch / "random").write_bytes(text := b"".join(value + b"\n" for value in values))
    lines = spark.read.text(f"file:{scratch}/random")
    assert [row.value for row in lines.collect()] == [value.decode(errors="replace") for value in values]
    assert bytes_in(lines) == values
    assert lines.where("value::binary::string != value").count() == 0
    lines.write.text(f"file:{scratch}/copy")
    assert written(scratch / "copy") == text
