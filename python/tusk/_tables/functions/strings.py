"""Strings, regular expressions and JSON."""

from __future__ import annotations

import decimal
import functools
import io
import json
import re
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

import pyarrow as pa
from pyspark.sql import types as T

from tusk._tables.errors import error, refusal
from tusk._tables.formats import format_of
from tusk._tables.formats.base import Format
from tusk._tables.functions.registry import Call, define, templates
from tusk._tables.plan import data_types as D
from tusk._tables.plan.expressions import Expr, call, literal
from tusk._tables.python_functions import arrow_function
from tusk._tables.syntax.type_names import parse_type
from tusk._tables.value_text import text_of

templates({"left": "substring($0, 1, $1)"})

# Java's classes hold only ASCII characters, where those of Sail's library hold all of Unicode's.
_CLASSES = {"d": "0-9", "w": "a-zA-Z0-9_", "s": r" \t\n\x0B\f\r"}
_POSIX = {
    "Alpha": "a-zA-Z",
    "Digit": "0-9",
    "Alnum": "a-zA-Z0-9",
    "Upper": "A-Z",
    "Lower": "a-z",
    "Space": _CLASSES["s"],
}
_POSIX["Punct"] = r"!-/:-@\[-`{-~"
_PIECE = re.compile(r"\\Q.*?(?:\\E|$)|\\[pP]\{\w+\}|\\.|\[\^?\]?|\(\?<(?=\w)|.", re.DOTALL)
_BETWEEN_LINES = "\x1e"
_CONVERSION = re.compile(r"%(?:(\d+)\$)?([-+ 0,]*)(\d*)(?:\.(\d+))?([sdfn%])")
_BEYOND_SAIL = re.compile(r"\(\?(?:<?[=!]|>)|\\[1-9Z]|(?<!\\)[*+?}]\+")


def _translated(pattern: str, for_python: bool) -> str:
    pieces, depth = [], 0
    for piece in _PIECE.findall(pattern):
        members = _CLASSES.get(piece[1:].lower()) or _POSIX.get(piece[3:-1]) if piece[0] == "\\" else None
        if piece.startswith("\\Q"):
            piece = re.sub(r"[^\w\s<>]", r"\\\g<0>", piece[2:].removesuffix("\\E"))
        elif members and not (for_python and len(piece) == 2):
            piece = f"[^{members}]" if piece[1].isupper() else members if depth and for_python else f"[{members}]"
        elif piece in ("\\<", "\\>") or piece[0] == "\\" and not piece.isascii():
            piece = piece[1]
        elif piece == "(?<":
            piece = "(?P<"
        depth += 1 if piece in ("[", "[^", "[]", "[^]") else -(piece == "]" and depth > 0)
        pieces.append(piece)
    return "".join(pieces)


@functools.lru_cache(256)
def _compiled(pattern: str) -> re.Pattern[str]:
    try:
        return re.compile(_translated(pattern, True), re.ASCII)
    except re.error as why:
        raise refusal(f"The regular expression {pattern!r} ({why})") from None


def _replacement(text: str, group: str, plain: Any) -> str:
    """In Java $1 is a group and a backslash makes the next character plain."""
    return re.sub(r"\$(\d)|\\?(.)", lambda m: group % m[1] if m[1] else plain(m[2]), text, flags=re.DOTALL)


def _split(text: str, pattern: str, limit: int = -1) -> list[str]:
    cuts = [m.span() for m in _compiled(pattern).finditer(text) if m.end() > 0 and (pattern or m.end() < len(text))]
    cuts = cuts[: limit - 1] if limit > 0 else cuts
    return [text[start:end] for (_, start), (end, _) in zip([(0, 0), *cuts], [*cuts, (len(text), 0)])]


def _replace(text: str, pattern: str, by: str, position: int = 1) -> str:
    by = _replacement(by, r"\g<%s>", lambda character: character.replace("\\", "\\\\"))
    return text[: position - 1] + _compiled(pattern).sub(by, text[position - 1 :])


def _extract_all(text: str, pattern: str, group: int = 1) -> list[str]:
    if group > _compiled(pattern).groups:
        raise error(
            "SparkRuntimeException", "INVALID_PARAMETER_VALUE.REGEX_GROUP_INDEX", f"{pattern!r} has no group {group}."
        )
    return [match[group] or "" for match in _compiled(pattern).finditer(text)]


_IN_PYTHON: dict[str, tuple[Callable, T.DataType]] = {
    "rlike": (lambda text, pattern: bool(_compiled(pattern).search(text)), D.BOOLEAN),
    "regexp_replace": (_replace, D.STRING),
    "regexp_extract": (lambda *args: (_extract_all(*args) or [""])[0], D.STRING),
    "regexp_extract_all": (_extract_all, T.ArrayType(D.STRING)),
    "regexp_count": (lambda text, pattern: len(_extract_all(text, pattern, 0)), D.INT),
    "regexp_substr": (lambda text, pattern: (_extract_all(text, pattern, 0) or [""])[0] or None, D.STRING),
    "split": (_split, T.ArrayType(D.STRING, False)),
}


@define("rlike regexp regexp_like regexp_replace regexp_extract regexp_extract_all regexp_count regexp_substr split")
def _regular_expression(c: Call) -> Expr:
    name, (text, pattern, *rest) = c.name if c.name in _IN_PYTHON else "rlike", c.args
    function, kind = _IN_PYTHON[name]
    written = all(arg.kind == "literal" and arg.value is not None for arg in c.args[1:])
    plain = written and not _BEYOND_SAIL.search(pattern.value) and len(rest) < 2
    if plain and name == "split" and "\\p" not in pattern.value:
        plain = not _compiled(pattern.value).fullmatch("") and "\\b" not in pattern.value
    if not plain or name in ("regexp_count", "regexp_substr"):
        return c.python(function, kind, *c.args)
    if name == "regexp_replace":
        rest = [literal(_replacement(rest[0].value, "${%s}", lambda character: character.replace("$", "$$")))]
    return c.sail(name, text, literal(_translated(pattern.value, False)), *rest).but(type=kind)


@define("substring substr")
def _substring(c: Call) -> Expr:
    text, start, *length = c.args
    if text.type == D.BINARY:
        raise refusal("A substring of bytes")
    if length and not (start.kind == "literal" and (start.value or 0) >= 0):  # What lies before the text counts too.
        length = [c.sql("if($1 + length($0) < 0, $2 + ($1 + length($0)), $2)", text, start, length[0])]
    return c.sail("substring", text, start, *(c.sql("if($0 < 0, 0, $0)", each) for each in length))


@define("concat")
def _concat(c: Call) -> Expr:
    if c.args and all(isinstance(kind, (T.ArrayType, T.BinaryType)) for kind in c.types):
        return c.sail("concat", *c.widened(c.args))
    if any(isinstance(kind, D.NESTED) for kind in c.types):
        raise c.mismatch("DATA_DIFF_TYPES")
    return c.sail("concat", *(c.cast(arg, D.STRING) for arg in c.args or [literal("")]))


@define("concat_ws")
def _concat_ws(c: Call) -> Expr:
    args = [c.cast(arg, T.ArrayType(D.STRING) if isinstance(arg.type, T.ArrayType) else D.STRING) for arg in c.args]
    return c.sail("concat_ws", *args).but(nullable=args[0].nullable)


@define("array_join")
def _array_join(c: Call) -> Expr:
    return c.sail("array_join", c.cast(c.args[0], T.ArrayType(D.STRING)), *c.args[1:])


def _initcap(text: str) -> str:
    return " ".join(word[:1].title() + word[1:] for word in text.lower().split(" "))


@define("initcap")
def _capitals(c: Call) -> Expr:
    return c.python(_initcap, D.STRING, *c.args)


def _json_path(text: str, path: str) -> str | None:
    steps = re.findall(r"\.([^.\[]+)|\['([^']*)'\]|\[(\d+|\*)\]", path[1:])
    try:
        found, several = [json.loads(text)], False
    except ValueError:
        return None
    for dotted, named, index in steps:
        several |= index == "*"
        if index:
            found = [
                each
                for value in found
                if isinstance(value, list)
                for each in (value if index == "*" else value[int(index) :][:1])
            ]
        else:
            found = [
                value[dotted or named]
                for value in found
                if isinstance(value, dict) and value.get(dotted or named) is not None
            ]
    if not found or not path.startswith("$"):
        return None
    value = found if len(found) > 1 else found[0]
    return (
        value
        if isinstance(value, str) and not several
        else json.dumps(value, separators=(",", ":"), ensure_ascii=False)
    )


@define("get_json_object")
def _get_json_object(c: Call) -> Expr:
    return c.python(_json_path, D.STRING, *c.args)


@define("from_json from_csv")
def _parsed(c: Call) -> Expr:
    text = c.constant(1)
    kind = D.stored(T._parse_datatype_json_string(text) if text.lstrip().startswith("{") else parse_type(text))
    if c.name == "from_json" and len(c.args) > 2 and any(key.startswith("allow") for key, _ in c.constant(2)):
        raise refusal("from_json with an option that allows more than JSON")
    found = c.sail(
        c.name, c.cast(c.args[0], D.STRING), literal(kind.json() if c.name == "from_json" else text), *c.args[2:]
    )
    return found.but(nullable=True, label="entries" if isinstance(kind, T.MapType) else "")


@define("raise_error")
def _raise_error(c: Call) -> Expr:
    return call("raise_error", D.NULL, c.sql("'[USER_RAISED_EXCEPTION] ' || $0"), nullable=True)


@define("assert_true")
def _assert_true(c: Call) -> Expr:
    message = c.args[1] if len(c.args) > 1 else literal(f"'{c.args[0].label}' is not true!")
    return c.sql("CASE WHEN NOT coalesce($0, false) THEN raise_error($1) END", c.args[0], message)


def _lines_of(format: Format, schema: T.StructType, wrapped: bool, values: pa.Array) -> pa.Array:
    """Writes each value as our writer of files does."""
    present, stream = values.drop_null(), io.BytesIO()
    stream.close = lambda: None  # type: ignore[method-assign]
    writer = format.writer(stream, schema)
    writer.write(pa.RecordBatch.from_arrays([present] if wrapped else present.flatten(), schema.names))
    writer.close()
    lines = iter(stream.getvalue().decode().split(_BETWEEN_LINES))
    found = [next(lines) if valid else None for valid in values.is_valid().to_pylist()]
    return pa.array([line and line[len('{"v":') : -1] for line in found] if wrapped else found, pa.string())


@define("to_json to_csv")
def _written(c: Call) -> Expr:
    value, options = c.args[0], {key.lower(): text for key, text in c.constant(1, [])}
    wrapped = not isinstance(value.type, T.StructType)
    if not isinstance(value.type, (T.StructType, T.ArrayType, T.MapType) if c.name == "to_json" else T.StructType):
        return c.sail(c.name, *c.args)
    if (
        "variable" in value.kinds
        or c.name == "to_csv"
        and any(isinstance(field.dataType, D.NESTED) for field in value.type)
    ):
        raise refusal(f"{c.name} of {value.label}")
    schema = D.stored(T.StructType().add("v", value.type) if wrapped else value.type)
    format = format_of(c.name[3:], {**options, "linesep": _BETWEEN_LINES, "header": "false"}, dict(c.settings))
    format.check_writable(schema)
    return Expr("python", arrow_function(partial(_lines_of, format, schema, wrapped), D.STRING), [value], D.STRING)


def _formatted(pattern: str, kinds: Sequence[T.DataType], values: tuple) -> str:
    places = iter(range(len(values)))

    def piece(match: re.Match[str]) -> str:
        index, flags, width, digits, letter = match.groups()
        if letter in "%n":
            return {"%": "%", "n": "\n"}[letter]
        at = int(index) - 1 if index else next(places)
        if values[at] is None or letter == "s":
            text = text_of(values[at], kinds[at], None, shown=False)[: int(digits) if digits else None]
            return text.ljust(int(width or 0)) if "-" in flags else text.rjust(int(width or 0))
        shape = "<" * ("-" in flags) + "".join(flag for flag in "+ 0" if flag in flags) + width + "," * ("," in flags)
        with decimal.localcontext(decimal.Context(400, decimal.ROUND_HALF_UP)):
            return format(decimal.Decimal(str(values[at])), f"{shape}.{(digits or 6) if letter == 'f' else 0}f")

    return _CONVERSION.sub(piece, pattern)


@define("format_string printf")
def _format_string(c: Call) -> Expr:
    """Java rounds a double as it is printed, and prints large ones with an exponent. Sail does neither."""
    pattern, *values = c.args
    if not any(isinstance(value.type, T.FractionalType) for value in values):
        return c.sail(c.name, *c.args)
    if pattern.kind != "literal" or "%" in _CONVERSION.sub("", pattern.value):
        raise refusal(f"The pattern {pattern.label} for fractions")
    row = c.resolver.call("struct", *(value.but(given_name="") for value in values))
    return c.python(partial(_formatted, pattern.value, [value.type for value in values]), D.STRING, row)


@define("conv")
def _conv(c: Call) -> Expr:
    if c.args[2].kind != "literal" or (c.args[2].value or 0) < 0:
        raise refusal("conv to a negative base, or to one from a column")
    return c.sail("conv", *c.args)
