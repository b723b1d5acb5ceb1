"""Small files and tables for test_formats.py, which has stock Spark's answers to them in format_answers.json."""

import bz2
import gzip
import zlib

ZONE = "America/Los_Angeles"
HEAD = {"header": "true", "inferSchema": "true"}
ODD_VALUES = [
    *"1e3 1e0 1. .5 1.5d 0x1p3 0x1f +5 -0 007 2147483648 99999999999999999999".split(),
    *"1,000 1.005 NaN Inf inf -Inf TRUE".split(),
    *"2020 2020-01 2020-1-2 2020-01-02 2020-01-02T 2020-01-02T03 2020-02-30 1/2/2020 1500-01-01 25:00".split(),
    *"2020-01-02T03:04:05Z 2020-01-02T03:04:05.1234567+0530 2020-03-08T02:30:00 2020-11-01T01:30:00".split(),
    *"2050-07-01T00:00:00 1800-01-01T00:00:00 2020-01-02T24:00:00 2020-01-02T03:04Z 2020-01-02T03:04:05.".split(),
    *(" 1", "1 ", " 2020-01-02", "2020-01-02 x", " true", "2020-01-02 03:04:05 PST", "2020-01-02 03:04 PM"),
]
RAGGED = b"a,b,c\n1,2,3\n4,5\n6,7,8,9\nx,1,2\n"
QUOTES = b'a,b\n"x, ""y"" z",1\n"say \\"hi\\"",2\n"p" ,3\n"p" q,4\nu"v,5\n"",6\n"a\\b\\\\",7\n "s,t",8\n"open,9\n'
BAD_JSON = b'{"a":1,"b":"x"}\n{oops\n\n{"a":"x","b":2}\n[{"a":2},{"a":3}]\n[]\n7\nnull\n{"a":4} {"a":5}\n[1]\n'
LOOSE_JSON = b'{\'a\':\'x\\\'y\'}\n{b:1}\n{"c":007}\n{"d":NaN}\n{"e":1/*c*/}\n{"f":"\\q"}\n{"g":"\t"}\n'
NESTED_JSON = b'{"z":1,"B":[1,2.5],"s":{"y":null,"x":[]},"e":{},"big":123456789012345678901,"t":"","n":"1.50"}\n'
ALLOWED = "Comments UnquotedFieldNames NumericLeadingZeros BackslashEscapingAnyCharacter UnquotedControlChars"


def read(format, data, options=None, schema=None, select=None, suffix=""):
    files = data if isinstance(data, list) else [data]
    return dict(format=format, files=files, options=options or {}, schema=schema, select=select, suffix=suffix)


READS = {
    "csv plain": read("csv", b"1,a\n2,\n"),
    "csv empty": read("csv", b"\n", HEAD),
    "csv mark and line ends": read("csv", b"\xef\xbb\xbfid,n\r\n1,a\r\n\r\n  \n2,b\r3,c", HEAD),
    "csv names": read("csv", b'a,A,,b,"",NA, c\n1,2,3,4,5,6,7\n', {**HEAD, "nullValue": "NA"}),
    "csv two files": read("csv", [b"a,b\n1,2\n", b"a,c\n3,4\n5,6\n"], HEAD),
    "csv header checked": read("csv", b"a,c\n1,2\n", {**HEAD, "enforceSchema": "false"}, "a int,b int"),
    "csv quotes": read("csv", QUOTES, HEAD),
    "csv doubled quotes": read("csv", QUOTES, {**HEAD, "escape": '"'}),
    "csv closing quote": read("csv", QUOTES, {**HEAD, "unescapedQuoteHandling": "STOP_AT_CLOSING_QUOTE"}),
    "csv no quotes": read("csv", QUOTES, {**HEAD, "quote": ""}),
    "csv trimmed": read(
        "csv",
        b' a , b\n 1 , " x" \n2,  \n',
        {**HEAD, "ignoreLeadingWhiteSpace": "true", "ignoreTrailingWhiteSpace": "true"},
    ),
    "csv null and empty": read("csv", b'NA,"",,"NA"\n', {"nullValue": "NA"}),
    "csv empty value": read("csv", b'x,"",\n', {"emptyValue": "E"}),
    "csv comments": read("csv", b"#x\na,b\n#y\n1,#\n", {**HEAD, "comment": "#"}),
    "csv tabs": read("csv", b"1\t2\n\t\n\t3\n", {"sep": "\\t", "inferSchema": "true"}),
    "csv long delimiter": read("csv", b'1::a:b::"c::d"\n2:::x::\n', {"sep": "::", "inferSchema": "true"}),
    "csv line separator": read("csv", b"1,a;2,b;", {"lineSep": ";"}),
    "csv multiline": read(
        "csv", b'\xef\xbb\xbfa,b\r\n1,"x\r\ny"\r\n\r\n2,"q\\"\nr"\r\n \r\n3,z', {**HEAD, "multiLine": "true"}
    ),
    "csv multiline quotes": read("csv", QUOTES, {**HEAD, "multiLine": "true"}),
    "csv latin": read("csv", b"n\ncaf\xe9\n", {**HEAD, "encoding": "ISO-8859-1"}),
    "csv invalid utf-8": read("csv", b"n\ncaf\xe9\n", HEAD),
    "csv utf-16": read("csv", "n,m\né,1\n".encode("utf-16"), {**HEAD, "encoding": "UTF-16", "multiLine": "true"}),
    "csv other encoding": read("csv", b"a\n", {"encoding": "euc-kr"}),
    "csv gzip": read("csv", gzip.compress(b"a\n1\n"), HEAD, suffix=".gz"),
    "csv bzip2": read("csv", bz2.compress(b"a\n1\n"), HEAD, suffix=".bz2"),
    "csv deflate": read("csv", zlib.compress(b"a\n1\n"), HEAD, suffix=".deflate"),
    "csv corrupt": read("csv", RAGGED, HEAD, "a int,_corrupt_record string,b int,c int"),
    "csv corrupt pruned": read("csv", RAGGED, HEAD, "a int,_corrupt_record string,b int,c int", [1, 0]),
    "csv only corrupt": read("csv", RAGGED, HEAD, "a int,_corrupt_record string", [1]),
    "csv drop": read("csv", RAGGED, {**HEAD, "mode": "dropMalformed"}, "a int,b int,c int"),
    "csv drop pruned": read("csv", RAGGED, {**HEAD, "mode": "DROPMALFORMED"}, "a int,b int,c int", [2]),
    "csv drop counted": read("csv", RAGGED, {**HEAD, "mode": "DROPMALFORMED"}, "a int,b int,c int", []),
    "csv drop multiline": read(
        "csv", RAGGED, {**HEAD, "mode": "DROPMALFORMED", "multiLine": "true"}, "a int,b int,c int", [2]
    ),
    "csv fail": read("csv", RAGGED, {**HEAD, "mode": "FAILFAST"}),
    "csv array": read("csv", b"1\n", {}, "a array<int>"),
    "csv odd values inferred": read("csv", "|".join(ODD_VALUES).encode(), {"sep": "|", "inferSchema": "true"}),
    "csv odd values typed": read(
        "csv",
        "".join("|".join([value] * 9) + "\n" for value in ODD_VALUES).encode(),
        {"sep": "|"},
        "a byte,b long,c float,d double,e decimal(10,2),f date,g timestamp,h timestamp_ntz,i boolean",
    ),
    "csv widening": read(
        "csv",
        b"1,1,1,2020-01-02,2020-01-02,true,1,\n"
        b"3000000000,99999999999999999999,1.5,2020-01-02 03:04:05,2021,1,2020-01-02,\n",
        {"inferSchema": "true"},
    ),
    "csv no dates": read("csv", b"2020-01-02\n", {"inferSchema": "true", "preferDate": "false", "timeZone": "+05:30"}),
    "csv patterns": read(
        "csv",
        b"2/jan/20,1/2/2020 3:04 PM,2020-01-02\n31/Dec/99,12/31/2020 12:00 am,2020-01-03\n",
        {"inferSchema": "true", "dateFormat": "d/MMM/yy", "timestampFormat": "M/d/yyyy h:mm a"},
    ),
    "csv patterns typed": read(
        "csv",
        b"02.01.2020,20200102 03:04:05.12+01:00\n2020-01-02,20200102 03:04\n30.02.2020,2020-01-02\n",
        {"dateFormat": "dd.MM.yyyy", "timestampFormat": "yyyyMMdd HH:mm[:ss.SSS][XXX]"},
        "d date,t timestamp",
    ),
    "json nested": read("json", NESTED_JSON),
    "json strings": read("json", NESTED_JSON, {"primitivesAsString": "true"}),
    "json decimals": read("json", NESTED_JSON, {"prefersDecimal": "true", "dropFieldIfAllNull": "true"}),
    "json mixed": read(
        "json", b'{"a":1.50,"b":[1],"":1}\n{"a":"x","b":{"c": [1, 2.0]}}\n{"a":true,"b":"\\ud83d\\ude00"}\n'
    ),
    "json twice": read("json", b'{"a":1,"a":2}\n'),
    "json twice typed": read("json", b'{"a":1,"a":2,"A":3}\n', {}, "a int"),
    "json bad": read("json", BAD_JSON),
    "json bad typed": read("json", BAD_JSON, {}, "a int,b string,_corrupt_record string"),
    "json drop": read("json", BAD_JSON, {"mode": "DROPMALFORMED"}, "a int,b string"),
    "json drop counted": read("json", BAD_JSON, {"mode": "DROPMALFORMED"}, "a int,b string", []),
    "json counted": read("json", b'{"a":1}\n{"a":2}\n', {}, None, []),
    "json fail": read("json", BAD_JSON, {"mode": "FAILFAST"}),
    "json strict": read("json", LOOSE_JSON),
    "json loose": read("json", LOOSE_JSON, {f"allow{name}": "true" for name in ALLOWED.split()}),
    "json multiline": read("json", b'\xef\xbb\xbf[\n{"a":1},\n{"a":{"b": 2}}\n]\n', {"multiLine": "true"}),
    "json multiline of lines": read("json", b'{"a":1}\n{"a":2}\n', {"multiLine": "true"}),
    "json multiline bad": read(
        "json", b'[{"a":1},\n{"a":"x"}]\n', {"multiLine": "true"}, "a int,_corrupt_record string"
    ),
    "json utf-16": read("json", '{"a":"é"}'.encode("utf-16"), {"multiLine": "true"}),
    "json pretty without multiline": read("json", b'[\n{"a":1},\n{"a":2}\n]\n'),
    "json timestamps": read(
        "json", b'{"t":"2020-01-02 03:04:05","d":"2020-01-02","s":"x"}', {"inferTimestamp": "true"}
    ),
    "json typed": read(
        "json",
        b'{"m":{"k":1,"l":null},"d":"2020-01-02","t":"2020-01-02T03:04:05Z","c":1.005,"b":"YWI=","f":"NaN","y":200}\n'
        b'{"d":"180","t":5,"c":"1,000","b":"YWI","f":"1.5","y":1.0,"a":[1,"x"],"s":{"p":"x","q":1}}\n'
        b'{"d":"","a":[null]}\n',
        {},
        "m map<string,int>,d date,t timestamp,c decimal(8,2),b binary,f float,y byte,"
        "a array<int>,s struct<p:int,q:int>",
    ),
    "json bad map": read("json", b'{"m":{"k":"x","l":1},"z":1}\n', {}, "m map<string,int>,z int"),
    "json bad elements": read(
        "json",
        b'{"a":[{"p":"x","q":1},{"p":2}],"z":1}\n{"a":[[1],2],"z":2}\n',
        {},
        "a array<struct<p:int,q:int>>,z int",
    ),
    "text": read("text", b"\xef\xbb\xbfa\r\n\nb\rc\xff"),
    "text separator": read("text", b"a||b\n|||c", {"lineSep": "||"}),
    "text whole": read("text", [b"\xef\xbb\xbfa\r\nb\n", b""], {"wholetext": "true"}),
}

# Tables are given as lines of JSON with a schema.
FLAT = (
    "s string,d double,f float,c decimal(20,10),t timestamp,n timestamp_ntz,day date,b boolean,y binary,i byte",
    r"""{"s":" x ","d":1e10,"f":1.1,"c":1e-8,"t":"2020-07-02 03:04:05.123456","n":"1960-01-02 03:04:05.9999","i":-1}
{"s":"","d":"NaN","f":"-Infinity","c":0,"t":"1800-01-02 03:04:05","day":"2020-01-02","b":true,"y":"YWI="}
{"s":"a\\,\"b","d":1,"f":1e-4,"c":-1.5,"t":"2050-07-01 00:00:00","day":"9999-12-31"}
{"s":"#a\\b","d":-0.0,"f":1e7}
{"s":"a\nb\u001fé","d":0.001,"f":0.001}
{"s":"a\"b","d":1234567.125}
{}""",
)
NESTED = (
    "a array<struct<p:int,t:timestamp_ntz>>,m map<string,array<date>>,s struct<x:string,y:double>",
    '{"a":[{"p":1,"t":"2020-01-02"},null,{}],"m":{"k":["2020-01-02",null],"l":null},"s":{"y":1}}\n{"a":[],"m":{}}\n{}',
)
ONE_COLUMN = ("s string", '{"s":"a"}\n{}\n{"s":""}\n{"s":"é"}')
WRITES = {
    "csv": ("csv", FLAT, {"header": "true"}),
    "csv all quoted": ("csv", FLAT, {"quoteAll": "true", "nullValue": "N,A", "emptyValue": "E"}),
    "csv doubled": ("csv", FLAT, {"escape": '"', "sep": ";", "ignoreLeadingWhiteSpace": "false", "lineSep": "\r\n"}),
    "csv unescaped": ("csv", FLAT, {"escapeQuotes": "false", "quote": "'", "nullValue": "NA", "timeZone": "UTC"}),
    "csv patterns": ("csv", FLAT, {"dateFormat": "EEE, d MMMM yy", "timestampFormat": "D hh:mm a SSSSSS Z 'o''c'"}),
    "csv one column": ("csv", ONE_COLUMN, {"encoding": "utf-16", "header": "true"}),
    "csv gzip": ("csv", ONE_COLUMN, {"compression": "gzip"}),
    "csv nested": ("csv", NESTED, {}),
    "json": ("json", FLAT, {}),
    "json nested": ("json", NESTED, {}),
    "json nulls": ("json", NESTED, {"ignoreNullFields": "false"}),
    "text": ("text", ONE_COLUMN, {"lineSep": ";"}),
}
