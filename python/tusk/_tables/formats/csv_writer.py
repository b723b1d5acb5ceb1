"""Rows as the lines of CSV that Spark writes."""

from __future__ import annotations

from collections.abc import Sequence

import pyarrow as pa
import pyarrow.compute as pc

from tusk._tables.formats import columns, text_values
from tusk._tables.formats.csv_tokenizer import Tokenizer
from tusk._tables.formats.java_text import WHITE_SPACE
from tusk._tables.formats.options import Options
from tusk._tables.formats.time_columns import Times


def _literal(text: str) -> str:
    return "".join(rf"\x{{{ord(letter):x}}}" for letter in text)


class CsvLines:
    def __init__(self, options: Options, times: Times, schema: pa.Schema) -> None:
        self._times, self._schema, self._marks = times, schema, Tokenizer(options)
        self._trims_left = options.flag("ignoreLeadingWhiteSpace", True)
        self._trims_right = options.flag("ignoreTrailingWhiteSpace", True)
        self._null, self._empty = options.text("nullValue", ""), options.text("emptyValue", '""')
        self._quotes_all, self._ending = options.flag("quoteAll"), options.line_separator() or "\n"
        self._comment = options.character("comment", "#")
        quote = _literal(self._marks.quote)
        reasons = [_literal(text) for text in (self._marks.delimiter, "\n", "\r", self._ending[0])]
        self._needs_quotes = "|".join([*reasons, quote if options.flag("escapeQuotes", True) else f"^{quote}"])

    def header(self) -> pa.Array:
        return self._lines([pa.array([name]) for name in self._schema.names])

    def of(self, batch: pa.RecordBatch) -> pa.Array:
        return self._lines([self._texts(array) for array in columns.normalized(batch, self._schema).columns])

    def _texts(self, array: pa.Array) -> pa.Array:
        if array.type == pa.binary():
            return columns.mapped(array, lambda data: f"[{data.hex(' ').upper()}]", pa.string())
        return text_values.texts_of(array, self._times)

    def _fields(self, texts: pa.Array, is_first: bool) -> pa.Array:
        marks = self._marks
        texts = pc.ascii_ltrim(texts, WHITE_SPACE) if self._trims_left else texts
        texts = pc.ascii_rtrim(texts, WHITE_SPACE) if self._trims_right else texts
        is_empty = pc.equal(texts, "").fill_null(False)
        if is_empty.true_count and self._empty != '""':
            texts = pc.if_else(is_empty, self._empty, texts)
        texts = texts.fill_null(self._null)
        reasons = self._needs_quotes + (f"|^{_literal(self._comment)}" if is_first else "")
        is_quoted = pc.match_substring_regex(texts, "" if self._quotes_all else reasons)
        if is_quoted.true_count:
            escaped = texts
            if marks.escape != marks.quote and marks.escape_escape != "\0":
                escaped = pc.replace_substring(escaped, marks.escape, marks.escape_escape + marks.escape)
            escaped = pc.replace_substring(escaped, marks.quote, marks.escape + marks.quote)
            if self._ending != "\n":
                escaped = pc.replace_substring(escaped, "\n", self._ending)
            texts = pc.if_else(is_quoted, columns.concatenated(marks.quote, escaped, marks.quote), texts)
        if is_empty.true_count and self._empty == '""':
            texts = pc.if_else(is_empty, self._empty, texts)
        return texts

    def _lines(self, texts: Sequence[pa.Array]) -> pa.Array:
        fields = [self._fields(column, index == 0) for index, column in enumerate(texts)]
        lines = pc.binary_join_element_wise(*fields, self._marks.delimiter)
        if len(fields) == 1:  # Spark writes no empty lines, so a row of one null is left out.
            lines = lines.filter(pc.not_equal(lines, ""))
        return columns.concatenated(lines, self._ending)
