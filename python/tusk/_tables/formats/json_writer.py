"""Rows as the lines of JSON that Spark writes."""

from __future__ import annotations

import base64
import re

import pyarrow as pa
import pyarrow.compute as pc

from tusk._tables.formats import columns, text_values
from tusk._tables.formats.columns import concatenated
from tusk._tables.formats.options import Options
from tusk._tables.formats.time_columns import Times, is_time

_SPECIAL = r'["\\\x00-\x1f]'
_ESCAPES = dict(zip('"\\\b\f\n\r\t', '"\\bfnrt'))


def _escaped(text: str) -> str:
    return re.sub(_SPECIAL, lambda found: "\\" + _ESCAPES.get(found[0], f"u{ord(found[0]):04X}"), text)


def _strings(texts: pa.Array) -> pa.Array:
    return concatenated('"', columns.patched(texts, pc.match_substring_regex(texts, _SPECIAL), texts, _escaped), '"')


class JsonLines:
    def __init__(self, options: Options, times: Times, schema: pa.Schema) -> None:
        self._times, self._schema, self._ending = times, schema, options.line_separator() or "\n"
        self._omits_nulls = options.flag("ignoreNullFields", options.is_on("jsonGenerator.ignoreNullFields", True))

    def of(self, batch: pa.RecordBatch) -> pa.Array:
        return concatenated(self._values(columns.normalized(batch, self._schema).to_struct_array()), self._ending)

    def _objects(self, array: pa.StructArray) -> pa.Array:
        members = [pa.repeat("", len(array))]
        for field, child in zip(array.type, array.flatten()):
            values = self._values(child) if self._omits_nulls else self._values(child).fill_null("null")
            members.append(concatenated(f',"{_escaped(field.name)}":', values).fill_null(""))
        return concatenated("{", pc.binary_replace_slice(concatenated(*members), 0, 1, ""), "}")

    def _collections(self, array: pa.Array) -> pa.Array:
        offsets, elements = columns.list_parts(array)
        if pa.types.is_map(array.type):
            keys = elements.field(0)
            if is_time(keys.type):  # Spark writes such keys as its internal numbers.
                keys = keys.view(pa.int32() if keys.type == pa.date32() else pa.int64())
            names = _strings(text_values.texts_of(keys, self._times))
            brackets, texts = "{}", concatenated(names, ":", self._values(elements.field(1)).fill_null("null"))
        else:
            brackets, texts = "[]", self._values(elements).fill_null("null")
        return concatenated(brackets[0], pc.binary_join(pa.ListArray.from_arrays(offsets, texts), ","), brackets[1])

    def _values(self, array: pa.Array) -> pa.Array:
        """Nulls stay nulls."""
        kind = array.type
        if pa.types.is_nested(kind):
            texts = self._objects(array) if pa.types.is_struct(kind) else self._collections(array)
            return columns.only(texts, array.is_valid())
        if kind == pa.binary():
            return columns.mapped(array, lambda data: f'"{base64.b64encode(data).decode()}"', pa.string())
        texts = text_values.texts_of(array, self._times)
        if pa.types.is_floating(kind):
            return columns.patched(texts, pc.invert(pc.is_finite(array)), texts, '"{}"'.format)
        return _strings(texts) if kind == pa.string() or is_time(kind) else texts
