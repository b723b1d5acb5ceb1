"""Writes whole columns as SQL."""

from __future__ import annotations

import decimal
from collections.abc import Iterator, Sequence

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc

from tusk._tables.formats import columns

_STATEMENT_BYTES = 1 << 20  # MySQL 5.7 takes no statement above 4 MB.


def texts(values: pa.Array) -> pa.Array:
    """Bytes become hexadecimal digits, and decimals have no exponent."""
    if pa.types.is_binary(values.type):
        return columns.mapped(values, bytes.hex, pa.string())
    printed = values.cast(pa.string())
    if not pa.types.is_decimal(values.type):
        return printed
    return columns.patched(
        printed, pc.match_substring(printed, "E"), printed, lambda text: f"{decimal.Decimal(text):f}"
    )


def quoted(strings: pa.Array, escapes_backslashes: bool = True) -> pa.Array:
    if escapes_backslashes:
        strings = pc.replace_substring(strings, "\\", "\\\\")
    return columns.concatenated("'", pc.replace_substring(strings, "'", "''"), "'")


def value_lists(literals: Sequence[pa.Array]) -> Iterator[str]:
    """Gives what follows VALUES, for as many statements as the rows need."""
    rows = pc.binary_join_element_wise(*literals, ",", null_handling="replace", null_replacement="NULL")
    statements = np.cumsum(pc.binary_length(rows).to_numpy()) // _STATEMENT_BYTES
    _, starts = np.unique(statements, return_index=True)
    for text in pc.binary_join(pa.ListArray.from_arrays([*starts, len(rows)], rows), "),("):
        yield f"({text.as_py()})"
