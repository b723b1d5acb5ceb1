"""Columns of single values from text and to text, as Spark's CSV has them."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping
from typing import Any

import pyarrow as pa
import pyarrow.compute as pc

from tusk._tables.formats import java_text
from tusk._tables.formats.columns import only, patched
from tusk._tables.formats.time_columns import Times, is_time

_BOOLEANS = {"true": True, "false": False}


def _holds_any(texts: pa.Array, letters: bytes) -> bool:
    data = texts.buffers()[2].to_pybytes()
    return any(letter in data for letter in letters)


def parse_common(texts: pa.Array, kind: pa.DataType) -> pa.Array:
    """Parses the numbers and booleans on which Arrow and Java agree, and gives nulls for the others."""
    if pa.types.is_boolean(kind):
        return pa.array([True, False] * 3).take(
            pc.index_in(texts, pa.array("true false True False TRUE FALSE".split()))
        )
    if pa.types.is_decimal(kind):
        fraction = rf"(\.\d{{1,{kind.scale}}})?" if kind.scale else ""
        whole = rf"\d{{1,{kind.precision - kind.scale}}}" if kind.precision > kind.scale else "0"
        expression = f"^-?{whole}{fraction}$"
    else:
        # Arrow also takes 0x1f, inf and nan. A cast that fails is slow, so a few values are tried first.
        if not _holds_any(texts, b"xXnN"):
            with contextlib.suppress(pa.ArrowInvalid):
                texts[:64].cast(kind)
                return texts.cast(kind)
        digits = len(str(1 << kind.bit_width - 1)) - 1
        expression = rf"^-?\d{{1,{digits}}}$" if pa.types.is_integer(kind) else r"^-?\d{1,30}(\.\d+)?$"
    return only(texts, pc.match_substring_regex(texts, expression)).cast(kind)


def scalar_parser(kind: pa.DataType) -> Callable[[str], Any]:
    """For numbers and booleans. The function returns None for an invalid text."""
    if pa.types.is_integer(kind):
        return lambda text: java_text.parse_integer(text, kind.bit_width)
    if pa.types.is_decimal(kind):
        return lambda text: java_text.fitted_decimal(text.replace(",", ""), kind.precision, kind.scale)
    return java_text.parse_double if pa.types.is_floating(kind) else lambda text: _BOOLEANS.get(text.lower())


def parse(texts: pa.Array, kind: pa.DataType, times: Times, special_doubles: Mapping[str, float]) -> pa.Array:
    """Invalid texts become nulls."""
    if kind in (pa.string(), pa.binary()):
        return texts.cast(kind)
    if is_time(kind):
        return times.parse(texts, kind)
    result = parse_common(texts, kind)
    if result.null_count > texts.null_count:
        result = patched(result, pc.and_(result.is_null(), texts.is_valid()), texts, scalar_parser(kind))
    if pa.types.is_floating(kind):
        result = patched(result, pc.is_in(texts, pa.array(list(special_doubles))), texts, special_doubles.get)
    return result


def texts_of(array: pa.Array, times: Times) -> pa.Array:
    """For all types of single values but binary, which each format writes in its own way."""
    if is_time(array.type):
        return times.format(array)
    return java_text.floating_texts(array) if pa.types.is_floating(array.type) else array.cast(pa.string())
