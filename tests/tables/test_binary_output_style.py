"""spark.sql.binaryOutputStyle."""

import pytest
from variants import pinned


@pytest.mark.parametrize(
    "style, text", {"utf-8": "a\ufffd", "BASIC": "[97, -1]", "BASE64": "Yf8", "HEX": "61FF"}.items()
)
def test_bytes_are_printed_in_the_chosen_style(spark, capsys, style, text):
    with pinned("spark.sql.binaryOutputStyle", style):
        spark.sql("SELECT array(X'61FF') AS b").show()
        texts = "to_csv(struct(b)), to_xml(named_struct('a', array(b), 'm', map('k', b)))"
        csv, xml = spark.sql(f"SELECT {texts} FROM VALUES X'61FF' t(b)").first()
    assert csv.strip('"') == text
    assert f"<a>{text}</a>" in xml and f"<k>{text}</k>" in xml
    assert f"[{text}]|" in capsys.readouterr().out
